using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Testing.Host.Api;

/// <summary>Answers a request below <c>/testing/</c>. The result is sent as JSON, and its type must be known to
/// <see cref="TestingApi.Json"/>. Throw a <see cref="StatusException"/> to refuse. The result of a handler that streams is ignored.
/// </summary>
/// <param name="rest">What follows the route in the path: <c>7</c> in <c>/testing/faults/7</c>, or empty.</param>
internal delegate Task<object> TestingHandler(Exchange exchange, string rest);

/// <summary>What the host adds to the API server of one cluster: routes below <c>/testing/</c>, and stages in the way of every request.
/// The routes are authorized like other paths that are not resources, so by default only administrators can use them.</summary>
internal sealed class TestingApi(ServerParts server, TestingJson json)
{
    private const string Prefix = "/testing/";
    private const string PathStage = "health, discovery and other paths";

    private readonly Dictionary<(string Method, string Route), TestingHandler> _routes = [];
    private readonly List<(string Before, Stage Stage)> _stages = [];

    public ServerParts Server => server;

    public TestingJson Json => json;

    /// <param name="route">The first segment after <c>/testing/</c>.</param>
    public void Map(string method, string route, TestingHandler handler) => _routes.Add((method, route), handler);

    /// <summary>Adds a stage before one of <see cref="RequestStages"/>, and after those that were added there earlier.</summary>
    public void InsertBefore(string stageName, Stage stage) => _stages.Add((stageName, stage));

    /// <summary>The stages of the server with those that were added.</summary>
    public IReadOnlyList<Stage> Extend(IReadOnlyList<Stage> stages)
    {
        (string Before, Stage Stage)[] added = [(PathStage, new Stage("routes for tests", AnswerAsync)), .. _stages];
        if (added.Select(a => a.Before).Except(stages.Select(s => s.Name), StringComparer.Ordinal).FirstOrDefault() is { } unknown)
            throw new InvalidOperationException($"the API server has no stage \"{unknown}\"");
        return [.. stages.SelectMany(stage => added.Where(a => a.Before == stage.Name).Select(a => a.Stage).Append(stage))];
    }

    private Task AnswerAsync(Exchange exchange, Handler next) =>
        exchange.Http.Request.Path.Value is { } path && path.StartsWith(Prefix, StringComparison.Ordinal)
            ? HandleAsync(exchange, path[Prefix.Length..].Split('/', 2))
            : next(exchange);

    private async Task HandleAsync(Exchange exchange, string[] segments)
    {
        var http = exchange.Http;
        var attributes = RequestAttributes.OfPath(http.Request, exchange.User);
        var decision = await server.Services.GetRequiredService<IAuthorizer>().AuthorizeAsync(attributes, http.RequestAborted);
        if (!decision.IsAllowed) throw Refusals.Forbidden(attributes, decision.Reason);
        if (!_routes.TryGetValue((http.Request.Method, segments[0]), out var handler))
            throw _routes.Keys.Any(key => key.Route == segments[0]) ? ApiErrors.MethodNotAllowed() : ApiErrors.PathNotFound();
        if (http.Request.Query.ContainsKey("dryRun")) throw ApiErrors.BadRequest($"dryRun is not supported below {Prefix}");

        // A wait below this prefix has a timeout of its own, and explains it. The server's deadline would end the wait without a reason.
        http.RequestAborted = RequestDeadline.Disconnected(http);
        var result = await handler(exchange, segments.ElementAtOrDefault(1) ?? "");
        if (!http.Response.HasStarted) await json.WriteAsync(http, result);
    }
}
