using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>The host name a pod's processes see: at most 63 characters, never ending in a dash or dot.</summary>
public static class PodHostname
{
    private const int MaxLength = 63;

    public static string For(Pod pod, string clusterDomain)
    {
        var (name, qualified) = Names(pod, clusterDomain);
        return pod.Spec?.SetHostnameAsFQDN == true ? qualified ?? name : name;
    }

    /// <summary>The short name, and the fully qualified one if the pod has a subdomain.</summary>
    public static (string Name, string? Qualified) Names(Pod pod, string clusterDomain)
    {
        var spec = pod.Spec;
        if (spec?.HostnameOverride is { Length: > 0 } forced) return (forced, null);
        var name = Truncate(spec?.Hostname is { Length: > 0 } wanted ? wanted : pod.Name);
        return (name, string.IsNullOrEmpty(spec?.Subdomain) ? null : $"{name}.{spec.Subdomain}.{pod.Namespace}.svc.{clusterDomain}");
    }

    private static string Truncate(string name) => name.Length <= MaxLength ? name : name[..MaxLength].TrimEnd('-', '.');
}
