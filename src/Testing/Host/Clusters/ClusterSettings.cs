using System.Text.Json.Serialization;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Tuning;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>What a cluster consists of: what a client can ask for, and what only the host sets.</summary>
internal sealed record ClusterSettings : ClusterRequest
{
    /// <summary>Whether the files are deleted with the cluster. They are then not synced.</summary>
    [JsonIgnore]
    public bool IsTemporary { get; set; }

    /// <summary>Shared by the new clusters of a host whose API servers have no flags of the user.</summary>
    [JsonIgnore]
    public StandardObjectsCopy? StandardObjects { get; set; }

    /// <summary>Provides the keys instead of generating them.</summary>
    [JsonIgnore]
    public CredentialPool? Credentials { get; set; }

    /// <summary>Shared by the clusters of a host.</summary>
    [JsonIgnore]
    public SharedSchemas? Schemas { get; set; }

    /// <summary>Fills the store before the API server reads it.</summary>
    [JsonIgnore]
    public Func<StorageParts, CancellationToken, Task>? Seed { get; set; }

    /// <summary>Sees each request before the journal does.</summary>
    [JsonIgnore]
    public Stage? Filter { get; set; }

    /// <summary>Replaces the API server's admission.</summary>
    [JsonIgnore]
    public Func<ServerParts, IAdmissionGate>? Admission { get; set; }

    /// <summary>Runs when only the store and the API server do. Gets the administrator's client.</summary>
    [JsonIgnore]
    public Func<KubeClient, SimulatorControl, CancellationToken, Task>? BeforeWorkers { get; set; }
}
