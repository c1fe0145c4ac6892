using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>Cells for storage.</summary>
internal static class VolumeText
{
    public const string Unset = "<unset>";

    private const string BetaClass = "volume.beta.kubernetes.io/storage-class";

    public static string Storage(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts?.TryGetValue("storage", out Quantity size) == true ? size.ToString() : "0";

    /// <summary>The storage class from the deprecated annotation, or else from the field.</summary>
    public static string Class(IKubeObject obj, string? field) =>
        obj.Annotations.TryGetValue(BetaClass, out string? old) ? old : field ?? "";
}
