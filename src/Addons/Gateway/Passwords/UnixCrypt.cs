using System.Security.Cryptography;
using System.Text;

namespace MiniKube.Addons.Gateway.Passwords;

/// <summary>The MD5 and SHA-2 schemes of crypt(3), which .NET lacks. Each returns the last field of a hash.</summary>
internal static class UnixCrypt
{
    public const int DefaultShaRounds = 5000;
    private const int Md5Rounds = 1000;
    private const string Alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    /// <param name="prefix"><c>$1$</c>, or Apache's <c>$apr1$</c>.</param>
    public static string Md5(byte[] password, byte[] salt, string prefix)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        var alternate = Digest(hash, password, salt, password);
        var first = Digest(hash, password, Encoding.ASCII.GetBytes(prefix), salt, Repeat(alternate, password.Length),
            [.. BitsOf(password.Length).Select(bit => bit ? (byte)0 : password[0])]);
        return Encode(Stretch(hash, first, password, salt, Md5Rounds), [0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11]);
    }

    /// <param name="algorithm">SHA-256 or SHA-512.</param>
    public static string Sha(HashAlgorithmName algorithm, byte[] password, byte[] salt, int rounds)
    {
        using var hash = IncrementalHash.CreateHash(algorithm);
        var alternate = Digest(hash, password, salt, password);
        var first = Digest(hash,
            [password, salt, Repeat(alternate, password.Length), .. BitsOf(password.Length).Select(bit => bit ? alternate : password)]);
        var ofPassword = Repeat(Digest(hash, Enumerable.Repeat(password, password.Length)), password.Length);
        var ofSalt = Repeat(Digest(hash, Enumerable.Repeat(salt, 16 + first[0])), salt.Length);
        return Encode(Stretch(hash, first, ofPassword, ofSalt, rounds), algorithm == HashAlgorithmName.SHA256
            ? [.. Interleave(groups: 10, step: 21), 31, 30] : [.. Interleave(groups: 21, step: 22), 63]);
    }

    private static byte[] Stretch(IncrementalHash hash, byte[] digest, byte[] password, byte[] salt, int rounds)
    {
        for (var round = 0; round < rounds; round++)
        {
            var (head, tail) = round % 2 == 0 ? (digest, password) : (password, digest);
            digest = Digest(hash, head, round % 3 == 0 ? [] : salt, round % 7 == 0 ? [] : password, tail);
        }

        return digest;
    }

    private static byte[] Digest(IncrementalHash hash, params IEnumerable<byte[]> parts)
    {
        foreach (var part in parts) hash.AppendData(part);
        return hash.GetHashAndReset();
    }

    private static byte[] Repeat(byte[] bytes, int length) => [.. Enumerable.Range(0, length).Select(i => bytes[i % bytes.Length])];

    private static IEnumerable<bool> BitsOf(int number)
    {
        for (; number > 0; number >>= 1) yield return (number & 1) == 1;
    }

    private static IEnumerable<int> Interleave(int groups, int step) =>
        Enumerable.Range(0, groups * 3).Select(i => ((i / 3 * step) + (i % 3 * groups)) % (groups * 3));

    /// <summary>Writes each three bytes, taken in this order, as four characters, the lowest bits first.</summary>
    private static string Encode(byte[] digest, int[] order) => string.Concat(order.Chunk(3).SelectMany(group =>
    {
        var bits = group.Aggregate(0, (sum, index) => (sum << 8) | digest[index]);
        return Enumerable.Range(0, group.Length + 1).Select(i => Alphabet[(bits >> (6 * i)) & 63]);
    }));
}
