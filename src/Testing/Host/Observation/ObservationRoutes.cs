using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Observation;

/// <summary><c>POST /testing/rest</c> takes a <see cref="RestRequest"/> and waits until the cluster is at rest. <c>POST /testing/state</c>
/// takes a <see cref="StateRequest"/> and returns all objects in a form that can be compared between clusters.
/// <c>POST /testing/history</c> takes the same, and returns what each write has changed.</summary>
internal static class ObservationRoutes
{
    public static void AddTo(TestingApi api, RequestJournal journal)
    {
        var state = new ClusterState(api.Server.Storage, journal);
        api.Map("POST", "rest", async (exchange, _) =>
            await new RestWait(journal, await api.Json.ReadAsync<RestRequest>(exchange.Http)).RunAsync(exchange.Http.RequestAborted));
        api.Map("POST", "history", async (exchange, _) => await new WriteHistory(api.Server.Storage, journal, state)
            .ReadAsync(await api.Json.ReadAsync<StateRequest>(exchange.Http), exchange.Http.RequestAborted));
        api.Map("POST", "state", async (exchange, _) => new ItemList<ObjectState>(
            await state.ReadAsync(await api.Json.ReadAsync<StateRequest>(exchange.Http), exchange.Http.RequestAborted)));
    }
}
