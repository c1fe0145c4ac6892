using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>The way of every request through the server.</summary>
public static class RequestStages
{
    /// <param name="options">Decide whether to include the stages that are marked as MiniKube's own.</param>
    public static IReadOnlyList<Stage> All(
        CallerStages caller, PathRequests paths, ResourceRequests resources, TimeProvider time, ApiServerOptions options)
    {
        var (open, users, batcher) = (new OpenRequests(ApiLimits.UserOpenBytes), new UserLimits(time), new WriteBatcher());
        return
        [
            .. Guard(new("memory of refused requests", open.CountRefusedAsync)),
            new("timeout", resources.LimitTimeAsync),
            Stage.OfAsync("authentication", caller.AuthenticateAsync),
            new("audit", caller.AuditAsync),
            Stage.OfAsync("impersonation", caller.ImpersonateAsync),
            .. Guard(Stage.Of("memory of open requests", open.Count)),
            new("health, discovery and other paths", paths.AnswerAsync),
            Stage.Of("routing", resources.Route),
            Stage.OfAsync("authorization", resources.AuthorizeAsync),
            Stage.Of("context", resources.CreateContext),
            .. ForTenants(new("share of the user", users.CountAsync)),
            Stage.OfAsync("body", resources.ReadBodyAsync),
            new("priority and fairness", resources.TakeSeatsAsync),
            .. ForTenants(new("seats of slow and large requests", users.WatchSeatsAsync)),
            .. ForTenants(new("turns of writes", users.TakeTurnAsync)),
            new("batches of writes", batcher.JoinAsync),
            new("verb", (exchange, _) => resources.DispatchAsync(exchange)),
        ];

        Stage[] Guard(Stage stage) => options.HasGuards ? [stage] : [];
        Stage[] ForTenants(Stage stage) => options.HasTenants ? [stage] : [];
    }
}
