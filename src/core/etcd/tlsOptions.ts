/** The certificates and the key of a TLS connection: their contents, not file paths. */
export interface TlsOptions {
  /** The certificates of the trusted authorities, in PEM format. Defaults to those of the system. */
  readonly ca?: Uint8Array | string;
  /** The client certificate, followed by intermediate certificates if any, in PEM format. */
  readonly certificate?: Uint8Array | string;
  /** The private key of the client, in PEM format, encrypted or not. */
  readonly key?: Uint8Array | string;
  readonly passphrase?: string;
  /** The name that the server's certificate must contain, if it is not the host of the endpoint. */
  readonly serverName?: string;
}
