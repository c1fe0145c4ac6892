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
    };

    /// <summary>Users choose the keys of these maps.</summary>
    private static readonly HashSet<string> Maps = new(StringComparer.Ordinal)
    {
        "labels", "matchLabels", "nodeSelector", "selector", "attributes", "capacity", "counters",
    };

    /// <summary>Volumes of a pod that any node can provide.</summary>
    private static readonly string[] Contents =
        ["configMap", "secret", "projected", "downwardAPI", "csi", "flexVolume", "gitRepo", "image"];

    /// <summary>The beginnings of the annotations that the scheduler, the controllers and admission read.</summary>
    private static readonly string[] Annotations =
    [
        "pv.kubernetes.io/", "volume.kubernetes.io/", "volume.beta.kubernetes.io/storage-", "storageclass.kubernetes.io/",
        "storageclass.beta.kubernetes.io/", "storage.alpha.kubernetes.io/", "resource.kubernetes.io/", "scheduler.alpha.kubernetes.io/",
        "deployment.kubernetes.io/", "controller.kubernetes.io/", "batch.kubernetes.io/", "kubernetes.io/config.",
        "kubectl.kubernetes.io/restartedAt",
    ];

    public static void Apply(JsonNode? node)
    {
        if (node is JsonArray items)
        {
            foreach (var item in items) Apply(item);
        }

        if (node is not JsonObject members) return;
        foreach (var (name, value) in members.ToList())
        {
            if (Dropped.Contains(name)) members.Remove(name);
            else if (name == "annotations" && value is JsonObject annotations) KeepOnlyThoseInUse(annotations);
            else if (name == "volumes" && value is JsonArray volumes)
                volumes.RemoveAll(v => v is JsonObject o && Contents.Any(o.ContainsKey));
            if (!Maps.Contains(name)) Apply(members[name]);
        }
    }

    private static void KeepOnlyThoseInUse(JsonObject annotations)
    {
        foreach (var (key, _) in annotations.ToList())
        {
            if (!Annotations.Any(start => key.StartsWith(start, StringComparison.Ordinal))) annotations.Remove(key);
        }
    }
}
