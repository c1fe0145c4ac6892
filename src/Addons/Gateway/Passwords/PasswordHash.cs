using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace MiniKube.Addons.Gateway.Passwords;

/// <summary>A password as htpasswd stores it. Clients send theirs with every request, so the right one is remembered, as a quick hash.
/// Thread-safe.</summary>
internal sealed partial class PasswordHash(Func<byte[], bool> verify)
{
    /// <summary>htpasswd takes no more.</summary>
    private const int MaxPasswordBytes = 256;

    private volatile byte[]? _accepted;

    /// <summary>Null if the format is not known.</summary>
    public static PasswordHash? Parse(string hash)
    {
        if (Bcrypt().IsMatch(hash)) return new(password => BCrypt.Net.BCrypt.Verify(Encoding.UTF8.GetString(password), hash));
        if (Crypt().Match(hash) is { Success: true, Groups: var fields })
            return new(password => AreEqual(Encoding.ASCII.GetBytes(DigestOf(password, fields)), fields["digest"].Value));
        return hash.Split('}', 2) switch
        {
            ["{PLAIN", var text] => new(password => AreEqual(password, text)),
            ["{SHA" or "{SSHA", var text] when Base64.IsValid(text, out var length) && length >= SHA1.HashSizeInBytes =>
                new(password => MatchesSha1(password, Convert.FromBase64String(text))),
            _ => null,
        };
    }

    public bool Matches(byte[] password)
    {
        var quick = SHA256.HashData(password);
        if (CryptographicOperations.FixedTimeEquals(quick, _accepted)) return true;
        if (password.Length > MaxPasswordBytes || !verify(password)) return false;
        _accepted = quick;
        return true;
    }

    private static bool AreEqual(byte[] bytes, string text) => CryptographicOperations.FixedTimeEquals(bytes, Encoding.UTF8.GetBytes(text));

    /// <param name="stored">The digest, and then the salt.</param>
    private static bool MatchesSha1(byte[] password, byte[] stored) => CryptographicOperations.FixedTimeEquals(
        CryptographicOperations.HashData(HashAlgorithmName.SHA1, [.. password, .. stored.AsSpan(SHA1.HashSizeInBytes)]),
        stored.AsSpan(0, SHA1.HashSizeInBytes));

    private static string DigestOf(byte[] password, GroupCollection fields)
    {
        var salt = Encoding.UTF8.GetBytes(fields["salt"].Value);
        var rounds = int.TryParse(fields["rounds"].Value, CultureInfo.InvariantCulture, out var given) ? given : UnixCrypt.DefaultShaRounds;
        return fields["prefix"].Value switch
        {
            "$5$" => UnixCrypt.Sha(HashAlgorithmName.SHA256, password, salt, rounds),
            "$6$" => UnixCrypt.Sha(HashAlgorithmName.SHA512, password, salt, rounds),
            var prefix => UnixCrypt.Md5(password, salt, prefix),
        };
    }

    /// <summary>With the costs that htpasswd offers.</summary>
    [GeneratedRegex(@"^\$2[aby]\$(0[4-9]|1[0-7])\$[./0-9A-Za-z]{53}$")]
    private static partial Regex Bcrypt();

    [GeneratedRegex(@"^(?<prefix>\$(apr1|1|5|6)\$)(rounds=(?<rounds>[0-9]{1,7})\$)?(?<salt>[^$]{0,16})\$(?<digest>[./0-9A-Za-z]{22,86})$")]
    private static partial Regex Crypt();
}
