using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>The sources of volumes whose description is a list of fields. Pods and PersistentVolumes have different records for most of
/// them, with the same members, so this table reads documents.</summary>
internal static class VolumeSources
{
    private const string OnHost = "mount on the host that shares a pod's lifetime";

    /// <param name="volume">A pod's volume, or the spec of a PersistentVolume.</param>
    public static void Source(this TabbedText text, JsonObject volume, bool isPersistent)
    {
        var forms = volume.Where(m => m.Value is JsonObject).Select(m => Form(m.Key, new Members(m.Value!, isPersistent)));
        if (forms.FirstOrDefault(form => form is not null) is not var (type, fields))
        {
            text.Add(1, "<unknown>");
            return;
        }

        text.Add(2, $"Type:\t{type}").Lines(2, fields.Where(f => f.Value is not null).Select(f => $"{f.Title}\t{f.Value}"));
    }

    private static (string Type, (string Title, string? Value)[] Fields)? Form(string name, Members s) =>
        Common(name, s) ?? Network(name, s) ?? Cloud(name, s) ?? Vendor(name, s);

    private static (string, (string, string?)[])? Common(string name, Members s) => name switch
    {
        "configMap" => ("ConfigMap (a volume populated by a ConfigMap)", [("Name:", s["name"]), ("Optional:", s["optional", "false"])]),
        "secret" => ("Secret (a volume populated by a Secret)", [("SecretName:", s["secretName"]), ("Optional:", s["optional", "false"])]),
        "emptyDir" => ("EmptyDir (a temporary directory that shares a pod's lifetime)",
            [("Medium:", s["medium"]), ("SizeLimit:", new Quantity(s["sizeLimit", "0"]).Sign > 0 ? s["sizeLimit"] : Pieces.Unset)]),
        "hostPath" => ("HostPath (bare host directory volume)", [("Path:", s["path"]), ("HostPathType:", s["type", Pieces.None])]),
        "local" => ("LocalVolume (a persistent volume backed by local storage on a node)", [("Path:", s["path"])]),
        "persistentVolumeClaim" => ("PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)",
            [("ClaimName:", s["claimName"]), s.ReadOnly]),
        "image" => ("Image (a container image or OCI artifact)", [("Reference:", s["reference"]), ("PullPolicy:", s["pullPolicy"])]),
        "csi" => ("CSI (a Container Storage Interface (CSI) volume source)",
        [
            ("Driver:", s["driver"]), s.FsType, ("VolumeHandle:", s.IfPersistent(s["volumeHandle"])), s.ReadOnly,
            ("VolumeAttributes:", s.Attributes),
        ]),
        "gitRepo" => ("GitRepo (a volume that is pulled from git when the pod is created)",
            [("Repository:", s["repository"]), ("Revision:", s["revision"])]),
        _ => null,
    };

    private static (string, (string, string?)[])? Network(string name, Members s) => name switch
    {
        "nfs" => ("NFS (an NFS mount that lasts the lifetime of a pod)", [("Server:", s["server"]), ("Path:", s["path"]), s.ReadOnly]),
        "iscsi" => ("ISCSI (an ISCSI Disk resource that is attached to a kubelet's host machine and then exposed to the pod)",
        [
            ("TargetPortal:", s["targetPortal"]), ("IQN:", s["iqn"]), ("Lun:", s["lun", "0"]), ("ISCSIInterface", s["iscsiInterface"]),
            s.FsType, s.ReadOnly, ("Portals:", s["portals", "[]"]), ("DiscoveryCHAPAuth:", s["chapAuthDiscovery", "false"]),
            ("SessionCHAPAuth:", s["chapAuthSession", "false"]), s.SecretRef, ("InitiatorName:", s["initiatorName", Pieces.None]),
        ]),
        "fc" => ("FC (a Fibre Channel disk)",
        [
            ("TargetWWNs:", string.Join(", ", s.Node["targetWWNs"] as JsonArray ?? [])), ("LUN:", s["lun", Pieces.None]),
            s.FsType, s.ReadOnly,
        ]),
        "glusterfs" => ($"Glusterfs (a Glusterfs {OnHost})",
        [
            ("EndpointsName:", s["endpoints"]), ("EndpointsNamespace:", s.IfPersistent(s["endpointsNamespace", Pieces.Unset])),
            ("Path:", s["path"]), s.ReadOnly,
        ]),
        "rbd" => ($"RBD (a Rados Block Device {OnHost})",
        [
            ("CephMonitors:", s["monitors", "[]"]), ("RBDImage:", s["image"]), s.FsType, ("RBDPool:", s["pool"]), ("RadosUser:", s["user"]),
            ("Keyring:", s["keyring"]), s.SecretRef, s.ReadOnly,
        ]),
        "cephfs" => ($"CephFS (a CephFS {OnHost})",
        [
            ("Monitors:", s["monitors", "[]"]), ("Path:", s["path"]), ("User:", s["user"]), ("SecretFile:", s["secretFile"]),
            s.SecretRef, s.ReadOnly,
        ]),
        _ => null,
    };

    private static (string, (string, string?)[])? Cloud(string name, Members s) => name switch
    {
        "gcePersistentDisk" => ("GCEPersistentDisk (a Persistent Disk resource in Google Compute Engine)",
            [("PDName:", s["pdName"]), s.FsType, ("Partition:", s["partition", "0"]), s.ReadOnly]),
        "awsElasticBlockStore" => ("AWSElasticBlockStore (a Persistent Disk resource in AWS)",
            [("VolumeID:", s["volumeID"]), s.FsType, ("Partition:", s["partition", "0"]), s.ReadOnly]),
        "azureDisk" => ("AzureDisk (an Azure Data Disk mount on the host and bind mount to the pod)",
        [
            ("DiskName:", s["diskName"]), ("DiskURI:", s["diskURI"]), ("Kind: ", s["kind"]), s.FsType, ("CachingMode:", s["cachingMode"]),
            s.ReadOnly,
        ]),
        "azureFile" => ("AzureFile (an Azure File Service mount on the host and bind mount to the pod)",
        [
            ("SecretName:", s["secretName"]), ("SecretNamespace:", s.IfPersistent(s["secretNamespace"])), ("ShareName:", s["shareName"]),
            s.ReadOnly,
        ]),
        "cinder" => ("Cinder (a Persistent Disk resource in OpenStack)", [("VolumeID:", s["volumeID"]), s.FsType, s.ReadOnly, s.SecretRef]),
        "vsphereVolume" => ("vSphereVolume (a Persistent Disk resource in vSphere)",
            [("VolumePath:", s["volumePath"]), s.FsType, ("StoragePolicyName:", s["storagePolicyName"])]),
        "photonPersistentDisk" => ("PhotonPersistentDisk (a Persistent Disk resource in photon platform)",
            [("PdID:", s["pdID"]), s.FsType]),
        _ => null,
    };

    private static (string, (string, string?)[])? Vendor(string name, Members s) => name switch
    {
        "flexVolume" => ("FlexVolume (a generic volume resource that is provisioned/attached using an exec based plugin)",
            [("Driver:", s["driver"]), s.FsType, s.SecretRef, s.ReadOnly, ("Options:", s["options", "map[]"])]),
        "flocker" => ("Flocker (a Flocker volume mounted by the Flocker agent)",
            [("DatasetName:", s["datasetName"]), ("DatasetUUID:", s["datasetUUID"])]),
        "portworxVolume" => ("PortworxVolume (a Portworx Volume resource)", [("VolumeID:", s["volumeID"])]),
        "quobyte" => ($"Quobyte (a Quobyte {OnHost})", [("Registry:", s["registry"]), ("Volume:", s["volume"]), s.ReadOnly]),
        "scaleIO" => ("ScaleIO (a persistent volume backed by a block device in ScaleIO)",
        [
            ("Gateway:", s["gateway"]), ("System:", s["system"]), ("Protection Domain:", s["protectionDomain"]),
            ("Storage Pool:", s["storagePool"]), ("Storage Mode:", s["storageMode"]), ("VolumeName:", s["volumeName"]),
            ("SecretName:", s.IfPersistent(s.Secret("name"))), ("SecretNamespace:", s.IfPersistent(s.Secret("namespace"))),
            s.FsType, s.ReadOnly,
        ]),
        "storageos" => ("StorageOS (a StorageOS Persistent Disk resource)",
            [("VolumeName:", s["volumeName"]), ("VolumeNamespace:", s["volumeNamespace"]), s.FsType, s.ReadOnly]),
        _ => null,
    };

    private sealed record Members(JsonNode Node, bool IsPersistent)
    {
        public (string, string?) FsType => ("FSType:", this["fsType"]);

        public (string, string?) ReadOnly => ("ReadOnly:", this["readOnly", "false"]);

        /// <summary>kubectl prints the reference as a value of Go.</summary>
        public (string, string?) SecretRef => ("SecretRef:", Node["secretRef"] is null ? "nil"
            : IsPersistent ? $"&SecretReference{{Name:{Secret("name")},Namespace:{Secret("namespace")},}}"
            : $"&LocalObjectReference{{Name:{Secret("name")},}}");

        public string Attributes => Pieces.OrNone(string.Join("\n\t", (Node["volumeAttributes"] as JsonObject ?? [])
            .OrderBy(a => a.Key, StringComparer.Ordinal)
            .Select(a => "    " + Pieces.Shorten($"{a.Key}={a.Value}", Pieces.LongAnnotation))));

        public string this[string name, string absent = ""] => Node[name] is { } value ? GoValue.Of(value) : absent;

        public string? IfPersistent(string value) => IsPersistent ? value : null;

        public string Secret(string member) => $"{Node["secretRef"]?[member]}";
    }
}
