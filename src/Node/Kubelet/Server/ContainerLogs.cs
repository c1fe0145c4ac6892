using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Serves <c>/containerLogs</c>.</summary>
public sealed class ContainerLogs(ContainerLookup lookup, IContainerRuntime runtime, LogReader reader, TimeProvider time)
{
    public async Task ServeAsync(HttpContext http)
    {
        var ct = http.RequestAborted;
        try
        {
            var options = LogOptions.Parse(http.Request.Query, time.GetUtcNow());
            var (pod, _, container) = await lookup.FindAsync(http, options.Previous, ct);
            http.Response.ContentType = "text/plain";
            if (!File.Exists(container.LogPath))
            {
                // As in Kubernetes, the error takes the place of the log.
                var error = $"failed to try resolving symlinks in path \"{container.LogPath}\": no such file or directory";
                if (await IsRunningAsync(container.Id, ct)) await http.Response.WriteAsync(error, ct);
                return;
            }

            await reader.CopyAsync(pod.Namespace, container.LogPath, options, token => IsRunningAsync(container.Id, token),
                http.Response.Body, ct);
        }
        catch (FormatException e)
        {
            throw new RequestException(422, e.Message);
        }
        catch (TimeoutException)
        {
            http.Abort(); // the log must not look complete
        }
        catch (IOException)
        {
            throw new RequestException(500, "the log of the container cannot be read");
        }
    }

    private async Task<bool> IsRunningAsync(string id, CancellationToken cancellationToken) =>
        (await runtime.ContainerStatusAsync(id, cancellationToken))?.State == Cri.ContainerState.ContainerRunning;
}
