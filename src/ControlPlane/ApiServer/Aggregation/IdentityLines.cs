using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Sends each group and each extra value of a user in a header line of its own. <see cref="HttpClient"/> would send one line,
/// <c>a, b</c>, which servers written in Go take for one value. Therefore values are separated by a secret text, which is replaced here by
/// the beginning of the next line. Both have the same length: even if someone knew the secret, no request could be made longer by it.
/// </summary>
internal sealed class IdentityLines(Stream inner) : StreamFilter(inner)
{
    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private static readonly (byte[] Secret, byte[] Line) Group = Hide("\r\nX-Remote-Group: ");
    private static readonly (byte[] Secret, byte[] Line) Extra = Hide("\r\nX-Remote-Extra-");

    public static string GroupSeparator { get; } = Encoding.ASCII.GetString(Group.Secret);

    /// <param name="key">Escaped.</param>
    public static string ExtraSeparator(string key) => $"{Encoding.ASCII.GetString(Extra.Secret)}{key}: ";

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        base.WriteAsync(Separate(buffer), cancellationToken);

    private static (byte[] Secret, byte[] Line) Hide(string line) =>
        (Encoding.ASCII.GetBytes(RandomNumberGenerator.GetString(Letters, line.Length)), Encoding.ASCII.GetBytes(line));

    /// <summary>The headers of a request are written at once.</summary>
    private static ReadOnlyMemory<byte> Separate(ReadOnlyMemory<byte> written) =>
        Replace(Replace(written, Group.Secret, Group.Line), Extra.Secret, Extra.Line);

    private static ReadOnlyMemory<byte> Replace(ReadOnlyMemory<byte> written, byte[] secret, byte[] line)
    {
        if (written.Span.IndexOf(secret) < 0)
            return written;
        byte[] lines = written.ToArray();
        Span<byte> rest = lines;
        for (int at = rest.IndexOf(secret); at >= 0; at = rest.IndexOf(secret))
        {
            line.CopyTo(rest[at..]);
            rest = rest[(at + line.Length)..];
        }
        return lines;
    }
}
