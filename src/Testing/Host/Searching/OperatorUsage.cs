using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Searching;

/// <summary>Records which permissions an operator uses, and which of its requests the simulator refuses. Thread-safe.</summary>
internal sealed class OperatorUsage
{
    private const int MaxPermissions = 10_000, MaxRefusals = 100, MaxCommandLength = 1000;

    private readonly Lock _gate = new();
    private readonly HashSet<Permission> _permissions = [];
    private readonly List<PodRefusal> _refusals = [];

    public UsageReport Read()
    {
        lock (_gate) return new([.. _permissions], [.. _refusals]);
    }

    /// <summary>For a request of the operator that has been authorized.</summary>
    public async Task RecordAsync(Exchange exchange, Handler next)
    {
        var info = exchange.Info;
        var permission = new Permission(exchange.Verb, info.Group, $"{info.ResourceName}/{info.Subresource}".TrimEnd('/'), info.Namespace);
        Add(permission);

        // A WebSocket is opened with GET, but needs the verb create too. So does an apply that creates its object.
        if (info.Subresource is "exec" or "attach" or "portforward") Add(permission with { Verb = "create" });
        try
        {
            await next(exchange);
            if (exchange.Http.Response.StatusCode == 201) Add(permission with { Verb = "create" });
        }
        catch (StatusException e) when (info.ResourceName == "pods" && RequestVerbs.IsForwarded(info.Subresource)
            && e.Message.Contains("runs no containers", StringComparison.Ordinal))
        {
            var command = string.Join(' ', exchange.Http.Request.Query["command"].OfType<string>());
            Add(new PodRefusal(info.Subresource, $"{info.Namespace}/{info.Name}", string.Concat(command.Take(MaxCommandLength))));
            throw;
        }
    }

    private void Add(Permission permission)
    {
        lock (_gate)
            if (_permissions.Count < MaxPermissions) _permissions.Add(permission);
    }

    private void Add(PodRefusal refusal)
    {
        lock (_gate)
            if (_refusals.Count < MaxRefusals && !_refusals.Contains(refusal)) _refusals.Add(refusal);
    }
}
