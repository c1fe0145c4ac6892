using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>The names and the order of the members of Kubernetes' internal types, where they do not follow from the schema.</summary>
internal static class InternalNames
{
    /// <summary>Members of a pod spec that belong to its security context.</summary>
    public static readonly string[] HostMembers = ["hostNetwork", "hostPID", "hostIPC", "shareProcessNamespace", "hostUsers"];

    private static readonly HashSet<string> Acronyms =
        [.. "api aws cel csi dns fc fs gce gmsa grpc http ip iqn iscsi nfs os pd rbd se ssl tcp tty uid".Split(' ')];

    private static readonly Dictionary<string, string> Irregular = new(StringComparer.Ordinal)
    {
        ["cephfs"] = "CephFS",
        ["storageos"] = "StorageOS",
        ["bool"] = "BoolValue",
        ["int"] = "IntValue",
        ["string"] = "StringValue",
        ["version"] = "VersionValue",
        ["bools"] = "BoolValues",
        ["ints"] = "IntValues",
        ["strings"] = "StringValues",
        ["versions"] = "VersionValues",
    };

    private static readonly Dictionary<string, string[]> Orders = new Dictionary<string, string>
    {
        ["v1.PodSpec"] = """
            volumes initContainers containers ephemeralContainers restartPolicy terminationGracePeriodSeconds activeDeadlineSeconds
            dnsPolicy nodeSelector serviceAccountName automountServiceAccountToken nodeName securityContext imagePullSecrets hostname
            subdomain setHostnameAsFQDN affinity schedulerName tolerations hostAliases priorityClassName priority preemptionPolicy
            dnsConfig readinessGates runtimeClassName overhead enableServiceLinks
            """,
        ["v1.Container"] = """
            name image command args workingDir ports envFrom env resources resizePolicy restartPolicy restartPolicyRules volumeMounts
            volumeDevices livenessProbe readinessProbe startupProbe lifecycle terminationMessagePath terminationMessagePolicy
            """,
        ["v1.Volume"] = """
            name hostPath emptyDir gcePersistentDisk awsElasticBlockStore gitRepo secret nfs iscsi glusterfs persistentVolumeClaim rbd
            flexVolume cinder cephfs flocker downwardAPI fc azureFile configMap vsphereVolume quobyte azureDisk photonPersistentDisk
            projected
            """,
        ["v1.VolumeMount"] = "name readOnly recursiveReadOnly",
        ["v1.Probe"] = "exec httpGet tcpSocket grpc",
        ["v1.SecurityContext"] = "capabilities privileged seLinuxOptions windowsOptions runAsUser runAsGroup",
        ["v1.PodSecurityContext"] = """
            seLinuxOptions windowsOptions runAsUser runAsGroup runAsNonRoot supplementalGroups supplementalGroupsPolicy fsGroup
            fsGroupChangePolicy
            """,
        ["v1.PersistentVolumeClaimSpec"] = "accessModes selector",
        ["v1.CustomResourceDefinitionVersion"] = "name served storage deprecated deprecationWarning",
        ["v1.PersistentVolumeSpec"] = """
            gcePersistentDisk awsElasticBlockStore hostPath glusterfs nfs rbd quobyte iscsi flexVolume cinder cephfs fc flocker azureFile
            """,
    }.ToDictionary(type => type.Key, type => type.Value.Split(' ', '\n'), StringComparer.Ordinal);

    public static string Of(string name)
    {
        if (Irregular.TryGetValue(name, out string? irregular))
            return irregular;
        int word = name.AsSpan().IndexOfAnyExceptInRange('a', 'z') is >= 0 and var end ? end : name.Length;
        int capitals = Acronyms.Contains(name[..word]) ? word : 1;
        return name[..capitals].ToUpperInvariant() + name[capitals..];
    }

    /// <summary>The members that have a place of their own come first. The others follow in the order of protobuf.</summary>
    public static IEnumerable<SchemaField> Members(SchemaNode schema)
    {
        string[] first = Orders.GetValueOrDefault(schema.GoName, []);
        return schema.Fields.OrderBy(field => (uint)Array.IndexOf(first, field.Name)).ThenBy(field => field.Number);
    }
}
