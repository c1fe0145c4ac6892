using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Limits what users keep open in the kubelet, which cannot go on when it runs out of files. The limit is divided among the
/// namespaces of the pods, so that a tenant cannot lock out the others. Thread-safe.</summary>
/// <param name="what">The plural name of what is limited, for error messages.</param>
public sealed class NamespaceShares(Limit limit, string what, string advice = "", long? max = null) : IConnectionSlots
{
    private readonly SharedBudget<string> _shares = new(limit, Share.OfWhatIsFree(), max);

    /// <summary>Takes one slot of the namespace's share. Dispose the result to release it.</summary>
    /// <exception cref="RequestException">429.</exception>
    public IDisposable Enter(string ns) => _shares.TryTake(ns) ?? throw new RequestException(429, limit.Explain(
        $"too many {what} on this node: namespace \"{ns}\" has used its share of the limit of {_shares.Max}{advice}"));

    /// <summary>Applies the limit to a handler. Its route must have the parameter <c>{ns}</c>.</summary>
    public RequestDelegate Limit(RequestDelegate serve) => async http =>
    {
        using var share = Enter((string)http.Request.RouteValues["ns"]!);
        await serve(http);
    };
}
