using System.Text;

namespace MiniKube.Machinery.Grpc.Server;

/// <summary>
/// Accepts clients that send a whole URL or a path as <c>:authority</c>, for which Kestrel would reset the stream: etcdctl 3.4 with a
/// single endpoint sends <c>http://host:port</c>. Offending characters are decoded as dashes; nothing here looks at the authority.
/// </summary>
internal sealed class AuthorityEncoding : ASCIIEncoding
{
    private static readonly AuthorityEncoding Instance = new();

    /// <summary>The encoding of a request header; null for Kestrel's own.</summary>
    public static Encoding? Select(string header) => header == ":authority" ? Instance : null;

    public override unsafe int GetChars(byte* bytes, int byteCount, char* chars, int charCount)
    {
        var count = base.GetChars(bytes, byteCount, chars, charCount);
        var authority = new Span<char>(chars, count);
        // On a Unix socket, the clients for Go and C send its percent-encoded path, and those for Rust usually the unspecified address.
        if (authority.ContainsAny('/', '%') || authority.StartsWith("[::]")) Sanitize(authority);
        return count;
    }

    private static void Sanitize(Span<char> authority)
    {
        var port = authority.LastIndexOf(':');
        if (port >= 0 && (port == authority.Length - 1 || authority[(port + 1)..].ContainsAnyExceptInRange('0', '9'))) port = -1;
        for (var i = 0; i < authority.Length; i++)
        {
            if (!char.IsAsciiLetterOrDigit(authority[i]) && authority[i] != '.' && i != port) authority[i] = '-';
        }
    }
}
