using System.Text.RegularExpressions;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>A name that the kubelet adds to an image. It has both a tag and a digest: containerd lists such names first, and no pull
/// creates or moves them.</summary>
public static partial class FixedName
{
    public const string Registry = "mk.invalid";
    private const string NoRepository = Registry + "/image@";

    /// <summary>The runtime puts the name into errors, so it must not contain the repository or digest that another tenant has pulled.
    /// </summary>
    public static string For(string imageId) =>
        (NoRepository + imageId).Replace("@", $":fixed-{imageId.Split(':')[^1]}@", StringComparison.Ordinal);

    public static bool Is(string name) => FixedTag().IsMatch(name);

    /// <summary>Returns the digest or ID from which a fixed name was derived, and any other name as it is.</summary>
    public static string Original(string name) => FixedTag().Replace(name, "@").Replace(NoRepository, "", StringComparison.Ordinal);

    [GeneratedRegex(":fixed-[0-9a-f]+@")]
    private static partial Regex FixedTag();
}
