using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Certificates;
using MiniKube.Testing.Host.Credentials;
using MiniKube.Testing.Host.Faults;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Host.Local;
using MiniKube.Testing.Host.Manifests;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Host.Searching;
using MiniKube.Testing.Host.Simulation;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>What the host adds to every cluster's API server, one line for each part.</summary>
/// <param name="Paths">Has the certificate authority and the kubeconfigs.</param>
/// <param name="Admin">The administrator's client.</param>
internal sealed record ClusterParts(ClusterPaths Paths, KubeClient Admin, ILoggerFactory Logs)
{
    public static TestingJson Json { get; } = new(RouteBodies.Default);

    public CertManagerStandIn CertManager { get; } = new(Admin, Logs);

    public ClusterSimulation Simulation { get; } = new();

    /// <summary>Set when the API server starts.</summary>
    public RequestJournal Journal { get; private set; } = null!;

    public LocalPrograms Local => field ??= new(Paths, Admin.Server, Simulation.Control, CertManager);

    public Embedding Embedding(Action started, Stage? filter = null) => new()
    {
        Started = started,
        Network = Local.Network,
        Stages = (stages, server) =>
        {
            var api = new TestingApi(server, Json);
            if (filter is not null) api.InsertBefore("audit", filter);
            AddTo(api);
            return api.Extend(stages);
        },
    };

    private void AddTo(TestingApi api)
    {
        var journal = Journal = JournalRoutes.AddTo(api);
        ObservationRoutes.AddTo(api, journal);
        OperatorRoute.AddTo(api, journal, FaultRoutes.AddTo(api, journal));
        KubeconfigRoute.AddTo(api, Paths, Admin);
        ServerCertificateRoute.AddTo(api, Paths);
        ManifestRoute.AddTo(api);
        CertManager.AddTo(api, journal);
        ResourceRoutes.AddTo(api, Admin, CertManager.SettleAsync);
        Local.AddTo(api);
        Simulation.AddTo(api, Admin);
    }
}
