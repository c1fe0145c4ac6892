using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Faults;

/// <summary>The routes below <c>/testing/faults</c>, which docs/test/client-faults.md lists. They come before the stages of faults,
/// so a client that is cut off can still release its fault.</summary>
internal sealed class FaultRoutes(FaultSet faults, FaultReader reader, TestingJson json)
{
    /// <summary>How long <c>?fired=N</c> waits. This is less than the request timeouts of clients.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    public static FaultSet AddTo(TestingApi api, RequestJournal journal)
    {
        var (time, cluster) = (api.Server.Services.GetRequiredService<TimeProvider>(), new ClusterState(api.Server.Storage));
        var faults = new FaultSet(cluster, time, api.Server.Services.GetRequiredService<ServerLifetime>().Draining);
        var routes = new FaultRoutes(faults, new FaultReader(api.Server, cluster, time), api.Json);
        var stages = new FaultStages(faults, journal);
        api.Map("GET", "faults", routes.GetAsync);
        api.Map("POST", "faults", (exchange, rest) => rest.Length == 0 ? routes.AddAsync(exchange) : routes.ReleaseAsync(exchange, rest));
        api.Map("DELETE", "faults", routes.DeleteAsync);
        api.InsertBefore("health, discovery and other paths", Stage.Of("clients that are cut off", stages.RefuseCutOff));
        api.InsertBefore("priority and fairness", new Stage("faults", stages.RunAsync));
        return faults;
    }

    private async Task<object> AddAsync(Exchange exchange)
    {
        var fault = await reader.ReadAsync(await json.ReadAsync<FaultSpec>(exchange.Http), exchange.Http.RequestAborted);
        faults.Add(fault);
        return faults.Report(fault);
    }

    private async Task<object> GetAsync(Exchange exchange, string id)
    {
        if (id.Length == 0) return Reports(faults.All);
        var fault = Find(id);
        if (ListQuery.Number(exchange.Http.Request.Query, "fired") is { } fired)
            await faults.WaitAsync(fault, fired, MaxWait, exchange.Http.RequestAborted);
        return faults.Report(fault);
    }

    private async Task<object> ReleaseAsync(Exchange exchange, string path)
    {
        var fault = path.Split('/') is [var id, "release"] ? Find(id) : throw ApiErrors.PathNotFound();
        faults.Release(fault, await faults.Cluster.RevisionAsync(exchange.Http.RequestAborted));
        return faults.Report(fault);
    }

    private async Task<object> DeleteAsync(Exchange exchange, string id)
    {
        var removed = id.Length == 0 ? faults.All : [Find(id)];
        var revision = await faults.Cluster.RevisionAsync(exchange.Http.RequestAborted);
        foreach (var fault in removed) faults.Remove(fault, revision);
        return id.Length == 0 ? Reports(removed) : faults.Report(removed[0]);
    }

    private ClientFault Find(string id) =>
        faults.All.FirstOrDefault(fault => fault.Plan.Id == id) ?? throw ApiErrors.NotFound(new GroupResource("", "faults"), id);

    private ItemList<FaultReport> Reports(IEnumerable<ClientFault> all) => new([.. all.Select(faults.Report)]);
}
