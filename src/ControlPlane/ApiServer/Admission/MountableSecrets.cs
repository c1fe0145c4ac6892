using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>A service account can restrict its pods to the Secrets that it names. As in Kubernetes, this does not cover projected
/// volumes.</summary>
internal static class MountableSecrets
{
    private const string Annotation = "kubernetes.io/enforce-mountable-secrets";

    /// <returns>Why the pod is refused, or null.</returns>
    public static string? Problem(PodSpec spec, ServiceAccount account)
    {
        if (account.Annotations.GetValueOrDefault(Annotation) is not ("1" or "t" or "T" or "true" or "TRUE" or "True")) return null;
        var reason = $"is not allowed because service account {account.Name} does not reference that";
        var secrets = (account.Secrets ?? []).Select(s => s.Name).ToHashSet(StringComparer.Ordinal);
        var pullSecrets = (account.ImagePullSecrets ?? []).Select(s => s.Name).ToHashSet(StringComparer.Ordinal);
        return Uses(spec).Where(u => !secrets.Contains(u.Secret)).Select(u => $"{u.By} secret.secretName=\"{u.Secret}\" {reason} secret")
            .Concat((spec.ImagePullSecrets ?? []).Index().Where(s => !pullSecrets.Contains(s.Item.Name))
                .Select(s => $"imagePullSecrets[{s.Index}].name=\"{s.Item.Name}\" {reason} imagePullSecret"))
            .FirstOrDefault();
    }

    private static IEnumerable<(string By, string? Secret)> Uses(PodSpec spec) =>
        (spec.Volumes ?? []).Where(v => v.Secret is not null).Select(v => ("volume with", v.Secret!.SecretName))
            .Concat((spec.InitContainers ?? []).SelectMany(c => Uses($"init container {c.Name}", c.Env, c.EnvFrom)))
            .Concat(spec.Containers.SelectMany(c => Uses($"container {c.Name}", c.Env, c.EnvFrom)))
            .Concat((spec.EphemeralContainers ?? []).SelectMany(c => Uses($"ephemeral container {c.Name}", c.Env, c.EnvFrom)));

    private static IEnumerable<(string, string?)> Uses(string container, IReadOnlyList<EnvVar>? env, IReadOnlyList<EnvFromSource>? envFrom)
    {
        foreach (var variable in env ?? [])
        {
            if (variable.ValueFrom?.SecretKeyRef is { } key)
                yield return ($"{container} with envVar {variable.Name} referencing", key.Name);
        }
        foreach (var source in envFrom ?? [])
        {
            if (source.SecretRef is { } secret) yield return ($"{container} with envFrom referencing", secret.Name);
        }
    }
}
