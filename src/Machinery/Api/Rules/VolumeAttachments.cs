using System.Security.Cryptography;
using System.Text;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>How the control plane and the kubelet find the object that describes a CSI volume's attachment to a node.</summary>
public static class VolumeAttachments
{
    private const string Prefix = "csi-";

    /// <summary>The name of the VolumeAttachment.</summary>
    public static string NameOf(string volumeHandle, string driver, string node) =>
        Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(volumeHandle + driver + node)));

    /// <summary>Whether a VolumeAttachment has such a name. Others belong to whoever created them.</summary>
    public static bool IsName(string name) =>
        name.Length == Prefix.Length + (2 * SHA256.HashSizeInBytes) && name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The name of the volume in the Node's <c>volumesInUse</c> and <c>volumesAttached</c>.</summary>
    public static string UniqueNameOf(string volumeHandle, string driver) => $"kubernetes.io/csi/{driver}^{volumeHandle}";
}
