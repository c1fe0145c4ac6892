namespace MiniKube.Addons.Dns.Wire;

/// <summary>The record types that this server creates or reads, or that a Corefile can name. Others are forwarded as they are.</summary>
public enum RecordType : ushort
{
    None = 0,
    A = 1,
    NS = 2,
    CNAME = 5,
    SOA = 6,
    PTR = 12,
    HINFO = 13,
    MX = 15,
    TXT = 16,
    AAAA = 28,
    SRV = 33,
    OPT = 41,
    HTTPS = 65,
    ANY = 255,
}

/// <summary>The response codes of RFC 1035.</summary>
public enum ResponseCode : byte
{
    NoError = 0,
    FormErr = 1,
    ServFail = 2,
    NXDomain = 3,
    NotImp = 4,
    Refused = 5,
}
