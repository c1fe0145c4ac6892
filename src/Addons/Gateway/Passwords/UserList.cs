using System.Buffers.Text;
using System.Text;

namespace MiniKube.Addons.Gateway.Passwords;

/// <summary>The users of a Secret for basic authentication. Of two entries with the same name, the first counts.</summary>
internal sealed class UserList
{
    private const string Scheme = "Basic ";
    private readonly Dictionary<string, PasswordHash?> _users = new(StringComparer.Ordinal);

    private UserList(IEnumerable<(string Name, string Hash)> entries)
    {
        foreach (var (name, hash) in entries) _users.TryAdd(name, PasswordHash.Parse(hash.Trim()));
    }

    public bool IsEmpty => _users.Count == 0;

    /// <summary>The number of users who cannot log in, because the format of their hash is not known.</summary>
    public int Unreadable => _users.Values.Count(hash => hash is null);

    /// <param name="file">Lines of the form <c>name:hash</c> or <c>name:hash:comment</c>.</param>
    public static UserList OfFile(byte[] file) => new(Encoding.UTF8.GetString(file)
        .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith('#'))
        .Select(line => line.Split(':')).Select(fields => (fields[0], fields.ElementAtOrDefault(1) ?? "")));

    public static UserList OfMap(IEnumerable<KeyValuePair<string, byte[]>> hashes) =>
        new(hashes.Select(user => (user.Key, Encoding.UTF8.GetString(user.Value ?? []))));

    /// <param name="authorization">The header of that name.</param>
    public bool Admits(string authorization)
    {
        if (!authorization.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) || !Base64.IsValid(authorization.AsSpan(Scheme.Length)))
            return false;
        var credentials = Convert.FromBase64String(authorization[Scheme.Length..]);
        var colon = Array.IndexOf(credentials, (byte)':');
        return colon >= 0 && _users.GetValueOrDefault(Encoding.UTF8.GetString(credentials, 0, colon)) is { } hash
            && hash.Matches(credentials[(colon + 1)..]);
    }
}
