using System.Security.Cryptography;
using System.Text;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>A short hash of files, for a tag that changes when they do.</summary>
internal static class LayerDigest
{
    public static string Of(IEnumerable<LayerEntry> files)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files)
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"{file.Path} {file.Content?.Length} {file.Mode}\n"));
            hash.AppendData(file.Content ?? []);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..12];
    }
}
