using Microsoft.AspNetCore.Http;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Limits what users keep open in the kubelet, which cannot go on when it runs out of files. The pods of one namespace get a
/// quarter, so that a tenant cannot lock out the others. Thread-safe.</summary>
/// <param name="what">The plural name of what is limited, for error messages.</param>
public sealed class NamespaceShares(int most, string what)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _open = new(StringComparer.Ordinal);
    private int _total;

    /// <summary>Takes one slot of the namespace's share. Dispose the result to release it.</summary>
    /// <exception cref="RequestException">429.</exception>
    public IDisposable Enter(string ns)
    {
        lock (_gate)
        {
            var open = _open.GetValueOrDefault(ns);
            if (open >= most / 4)
                throw new RequestException(429, $"too many {what} in namespace \"{ns}\" on this node, limit is {most / 4}");
            if (_total >= most) throw new RequestException(429, $"too many {what} on this node, limit is {most}");
            (_open[ns], _total) = (open + 1, _total + 1);
        }
        return new Share(this, ns);
    }

    /// <summary>Applies the limit to a handler. Its route must have the parameter <c>{ns}</c>.</summary>
    public RequestDelegate Limit(RequestDelegate serve) => async http =>
    {
        try
        {
            using var share = Enter((string)http.Request.RouteValues["ns"]!);
            await serve(http);
        }
        catch (RequestException e) when (!http.Response.HasStarted)
        {
            http.Response.StatusCode = e.Status;
            await http.Response.WriteAsync(e.Message, http.RequestAborted);
        }
    };

    private void Leave(string ns)
    {
        lock (_gate)
        {
            _total--;
            if (--_open[ns] == 0) _open.Remove(ns);
        }
    }

    private sealed class Share(NamespaceShares shares, string ns) : IDisposable
    {
        private int _isDisposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0) shares.Leave(ns);
        }
    }
}
