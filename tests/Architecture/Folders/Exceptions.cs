namespace MiniKube.Architecture.Tests.Folders;

/// <summary>A file that lies in the folder of its layer, and keeps the namespace in which its types were released.</summary>
internal sealed record KeptNamespace(string File, string Reason);

/// <summary>A file that may use the given folders, although they are above it.</summary>
internal sealed record UpwardUse(string File, string[] Folders, string Reason);

/// <summary>The exceptions to "folders form no cycle" and "namespaces follow folders". A test fails for one that is not needed.</summary>
internal static class Exceptions
{
    private const string Machinery = "src/Machinery/";
    private const string Cluster = Machinery + "Cluster/";
    private const string Library = "src/Testing/Library/";

    public static readonly KeptNamespace[] KeptNamespaces =
    [
        new(Machinery + "Api/Attributes.cs", "all records have them, and Schema reads the records"),
        new(Machinery + "Api/JsonScalars.cs", "Records needs it, which is below Schema"),
        new(Machinery + "Api/Meta/TimeZones.cs", "Cel needs it, which is below Rules"),
        new(Machinery + "Api/Records/ApiJson.cs", "it is the entrance to Records, and the root folder is below that"),
        new(Machinery + "Api/Records/ObjectReader.cs", "it and the codecs call each other"),
        new(Machinery + "Api/Schema/ObjectMetaValidator.cs", "it returns errors, and Errors is above Meta"),
        new(Machinery + "Api/Decoding/BodyDecoder.cs", "it needs Catalogue and Apply, which are above Schema"),
        new(Machinery + "Api/Decoding/PatchBody.cs", "it needs BodyDecoder, which is above Patch"),
        new(Machinery + "Client/KubeConfigs/KubeConfigException.cs", "KubeConfigs throws it, which is below Rest"),
        new(Cluster + "Layout/Component.Obsolete.cs", "it is the old name of Component"),
        new(Machinery + "Controllers/Policies/IControllerPolicy.cs", "Protections implements it, which is below the root folder"),
        new(Machinery + "Controllers/Protections/CreationBackoff.Obsolete.cs", "it is the old name of a protection"),
        new(Machinery + "Raft/Configuration/RaftConfig.cs", "Log and Tracking read it, which are below the root folder"),
        new(Machinery + "Raft/Log/RecoveredState.cs", "the log starts from it"),
        new(Library + "Connecting/TestClusterException.cs", "every layer throws it"),
        new(Library + "Local/LocalProgram.cs", "Local runs it, which is below the root folder"),
    ];

    public static readonly UpwardUse[] UpwardUses =
    [
        new(Machinery + "Api/Types/ApiExtensions/SchemaOrValue.cs", ["Records"], "a released record names its JSON converter"),
        new(Cluster + "LocalCluster.cs", ["Faults", "Layout", "Lifecycle", "Machine", "Observation", "Processes", "Status"],
            "it was released both as the entrance to the layers and as their parameter"),
        new(Cluster + "ClusterSpec.cs", ["Images", "Joining", "Pki", "Processes"],
            "released types take only a spec, and get its plan, its runtime and its membership from it"),
        new(Cluster + "ClusterKinds.cs", ["Kinds"], "the same for its kind"),
        new(Cluster + "ClusterKind.cs", ["Faults", "Machine", "Observation", "Processes"], "it leads from a spec to its kind's parts"),
        new(Cluster + "IClusterTopology.cs", ["Pki", "Processes"], "a part that ClusterSpec calls; its signatures have released types"),
        new(Cluster + "INodeProvider.cs", ["Layout", "Machine"], "a part that Addons calls; its signatures have types of higher layers"),
        new(Cluster + "ClusterPaths.cs", ["Lifecycle"], "its released method that deletes a cluster asks what must be kept"),
        new(Cluster + "DefaultFolders.cs", ["Simulated"], "one released type asks another whether there is a simulated cluster"),
        new("src/Cli/Mk/KindParts.cs", ["Commands", "Doctor", "Kinds", "StoreAccess"],
            "it adds mk's parts to ClusterKind, which cannot name them, and which the layers get from a released ClusterSpec"),
        new(Library + "TestCluster.Explore.cs", ["Exploring"], "a released method of a cluster starts a search, which starts clusters"),
        new(Library + "ExploreOptions.cs", ["Exploring"], "it is in the signature of that method, and the search reads it"),
        new(Library + "TestOperator.cs", ["Exploring"], "the same"),
        new(Library + "ExploreResult.cs", ["Exploring"], "that method returns it, and it holds the records of the search"),
        new(Library + "Finding.cs", ["Exploring"], "the same"),
        new(Library + "Connecting/TestClusterException.cs", ["Exploring"], "a search throws this sealed type with its last run"),
        new(Library + "Connecting/ApiConnection.cs", [FolderGraph.Root], "its ObjectDisposedException names the type that users know"),
        new(Library + "Tuning/StoredCopy.cs", [FolderGraph.Root], "TestCluster calls it for a step that is repeated on other clusters"),
    ];
}
