using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>The names that are reserved for admission policies and webhooks from files.</summary>
internal static class StaticNames
{
    public const string Suffix = ".static.k8s.io";

    private const string Reserved =
        $"names ending with \"{Suffix}\" are reserved for static manifest-based configurations and cannot be managed via the API";

    public static bool IsStatic(string name) => name.EndsWith(Suffix, StringComparison.Ordinal);

    /// <summary>Only the server itself, which reads the files, may use such a name. A stored object keeps its name.</summary>
    public static void Check(RequestContext c, string name, FieldErrors errors)
    {
        if (!IsStatic(name) || ReferenceEquals(c.User, UserInfo.ApiServer))
            return;

        if (c.Gates.IsEnabled(Gates.ManifestBasedAdmissionControlConfig))
            errors.InvalidIfNew(FieldPath.Of("metadata", "name"), name, Reserved);
        else
            c.AddWarning($"metadata.name: {Reserved}");
    }
}
