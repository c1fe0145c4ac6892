using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>Removes from an object what can hold a password and has no effect on where pods run.</summary>
internal static class Redaction
{
    private static readonly HashSet<string> Dropped = new(StringComparer.Ordinal)
    {
        "command", "args", "env", "envFrom", "workingDir", "lifecycle", "livenessProbe", "readinessProbe", "startupProbe", "volumeMounts",
        "volumeDevices", "ephemeralContainers", "imagePullSecrets", "containerStatuses", "initContainerStatuses",
        "ephemeralContainerStatuses", "managedFields", "images", "parameters", "volumeAttributes", "mountOptions", "options", "config",
        "hostAliases", "dnsConfig", "caBundle", "metrics", "behavior", "targetCPUUtilizationPercentage",
    };

    /// <summary>Users choose the keys of these maps.</summary>
    private static readonly HashSet<string> Maps = new(StringComparer.Ordinal)
    {
        "labels", "matchLabels", "nodeSelector", "selector", "attributes", "capacity", "counters",
    };

    /// <summary>Volumes of a pod that any node can provide.</summary>
    private static readonly string[] Contents =
        ["configMap", "secret", "projected", "downwardAPI", "csi", "flexVolume", "gitRepo", "image"];

    /// <summary>The beginnings of the annotations that the scheduler, the controllers, admission and Karpenter read.</summary>
    private static readonly string[] Annotations =
    [
        "pv.kubernetes.io/", "volume.kubernetes.io/", "volume.beta.kubernetes.io/storage-", "storageclass.kubernetes.io/",
        "storageclass.beta.kubernetes.io/", "storage.alpha.kubernetes.io/", "resource.kubernetes.io/", "scheduler.alpha.kubernetes.io/",
        "deployment.kubernetes.io/", "controller.kubernetes.io/", "batch.kubernetes.io/", "kubernetes.io/config.",
        "kubectl.kubernetes.io/restartedAt", "karpenter.sh/do-not-disrupt", "karpenter.sh/do-not-evict",
    ];

    public static void Apply(JsonNode? node)
    {
        if (node is JsonArray items)
        {
            foreach (var item in items) Apply(item);
        }

        if (node is not JsonObject members) return;

        // Only the target and the range of an autoscaler are the same in all versions of the kind.
        if ($"{members["kind"]}" == "HorizontalPodAutoscaler") members.Remove("status");

        foreach (var (name, value) in members.ToList())
        {
            if (Dropped.Contains(name)) members.Remove(name);
            else if (name == "annotations" && value is JsonObject annotations) KeepOnlyThoseInUse(annotations);
            else if (name == "volumes" && value is JsonArray volumes)
                volumes.RemoveAll(v => v is JsonObject o && Contents.Any(o.ContainsKey));
            else if (name == "clientConfig" && value is JsonObject client) KeepOnlyHostOfUrl(client);
            else if (name == "dnsPolicy" && $"{value}" == "None") members[name] = "Default"; // None is not valid without a dnsConfig.
            if (!Maps.Contains(name)) Apply(members[name]);
        }
    }

    /// <summary>The user, the path and the query of a webhook's URL can hold a token.</summary>
    private static void KeepOnlyHostOfUrl(JsonObject client)
    {
        if (client["url"] is not { } url) return;
        var hasHost = Uri.TryCreate($"{url}", UriKind.Absolute, out var address) && address.Host.Length > 0;
        client["url"] = hasHost ? $"{address!.Scheme}://{address.Authority}" : "https://unknown.invalid";
    }

    private static void KeepOnlyThoseInUse(JsonObject annotations)
    {
        foreach (var (key, _) in annotations.ToList())
        {
            if (!Annotations.Any(start => key.StartsWith(start, StringComparison.Ordinal))) annotations.Remove(key);
        }
    }
}
