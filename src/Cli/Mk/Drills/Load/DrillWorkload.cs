using System.Text;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>The objects that drills work with, in a namespace of their own: three web servers behind a Service.</summary>
internal sealed class DrillWorkload(KubeClient client, NodeNetwork network, TimeProvider time)
{
    public const string Namespace = "mk-drill";

    /// <summary>The label of the objects that the load writes, as a selector.</summary>
    public const string Written = "mk-drill=written";

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan DeleteLimit = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>An object of the load, with one value.</summary>
    public static ConfigMap WrittenObject(string name, string key, string value) => new()
    {
        ApiVersion = "v1",
        Kind = "ConfigMap",
        Metadata = new ObjectMeta
        {
            Name = name,
            Namespace = Namespace,
            Labels = new Dictionary<string, string> { ["mk-drill"] = "written" },
        },
        Data = new Dictionary<string, string> { [key] = value },
    };

    /// <summary>The response of a Service over a new connection; null if there is none.</summary>
    public static async Task<string?> GetAsync(Uri url, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = HttpConnections.ConnectAsync })
        {
            Timeout = TimeSpan.FromSeconds(2),
        };
        try
        {
            return await http.GetStringAsync(url, cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Creates what is missing, removes the objects of earlier drills, and waits until all pods are available.</summary>
    /// <returns>The URL of the Service at the first node.</returns>
    /// <exception cref="CommandException">The pods did not become available in time.</exception>
    public async Task<Uri> EnsureAsync(CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        Uri? url = null;
        while (true)
        {
            string missing;
            try
            {
                url ??= await ResetAsync(cancellationToken);
                var rollout = await RolloutAsync(App.Web, cancellationToken);
                if (rollout.IsDone && await RespondsAsync(url, cancellationToken)) return url;
                missing = rollout.IsDone ? "the Service does not respond" : rollout.Text;
            }
            catch (StatusException e) when (e.IsNamespaceTerminating || e.IsConflict || e.IsNotFound || e.Code is 429 or >= 500)
            {
                // The namespace of an earlier drill is still being deleted.
                (missing, url) = (e.Message, null);
            }
            catch (Exception e) when (e is HttpRequestException or IOException)
            {
                missing = e.Message;
            }

            if (time.GetElapsedTime(begin) > TimeLimit) throw new CommandException("the pods of the drill do not start: " + missing);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    public Task ApplyAsync(App app, CancellationToken cancellationToken) =>
        ApplyAsync(ApiPath.Of<Deployment>(Namespace, app.Name), app.Deployment, cancellationToken);

    /// <returns>The URL of the Service at the first node.</returns>
    public async Task<Uri> ExposeAsync(App app, CancellationToken cancellationToken)
    {
        await ApplyAsync(ApiPath.Of<Service>(Namespace, app.Name), app.Service, cancellationToken);
        return await UrlAsync(app.Name, cancellationToken);
    }

    public async Task<RolloutStatus> RolloutAsync(App app, CancellationToken cancellationToken) =>
        RolloutStatus.Of(await client.Resource<Deployment>().GetAsync(Namespace, app.Name, cancellationToken));

    /// <summary>Deletes Deployments and Services, and does not wait for their pods.</summary>
    public async Task DeleteAppsAsync(string selector, CancellationToken cancellationToken)
    {
        var selection = new ListOptions { LabelSelector = selector };
        await client.Resource<Deployment>().DeleteCollectionAsync(Namespace, selection, null, cancellationToken);
        await client.Resource<Service>().DeleteCollectionAsync(Namespace, selection, null, cancellationToken);
    }

    /// <summary>Deletes the namespace, and does not wait for it. After an interruption, the cluster may still be recovering. If it does
    /// not, the next drill uses what is left.</summary>
    public async Task DeleteAsync()
    {
        for (var begin = time.GetTimestamp(); time.GetElapsedTime(begin) < DeleteLimit; await Task.Delay(PollInterval, time))
        {
            try
            {
                await client.Resource<Namespace>().DeleteAsync(null, Namespace, null, CancellationToken.None);
                return;
            }
            catch (Exception e) when (e is StatusException or HttpRequestException)
            {
                if (e is StatusException { Code: < 500 }) return;
            }
        }
    }

    /// <summary>The proxies may not know the pods yet, or only some of them.</summary>
    private static async Task<bool> RespondsAsync(Uri url, CancellationToken cancellationToken)
    {
        for (var i = 0; i < 10; i++)
        {
            if (await GetAsync(url, cancellationToken) is null) return false;
        }

        return true;
    }

    private async Task<Uri> ResetAsync(CancellationToken cancellationToken)
    {
        await ApplyAsync(ApiPath.Of<Namespace>(name: Namespace),
            "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: " + Namespace, cancellationToken);
        // Only a creation is refused in a namespace that is being deleted, and the objects below may still exist.
        await client.Resource<ConfigMap>().CreateAsync(WrittenObject($"probe-{Guid.NewGuid():N}", "key", ""),
            new WriteOptions { DryRun = true }, cancellationToken);
        await client.Resource<ConfigMap>().DeleteCollectionAsync(Namespace, new ListOptions { LabelSelector = Written }, null,
            cancellationToken);
        await DeleteAppsAsync(App.OfSteps, cancellationToken);
        await ApplyAsync(App.Web, cancellationToken);
        return await ExposeAsync(App.Web, cancellationToken);
    }

    private async Task<Uri> UrlAsync(string name, CancellationToken cancellationToken)
    {
        var service = await client.Resource<Service>().GetAsync(Namespace, name, cancellationToken);
        return new Uri($"http://{network.NodeIp(1)}:{service.Spec!.Ports![0].NodePort}/");
    }

    private async Task ApplyAsync(string path, string manifest, CancellationToken cancellationToken) =>
        (await client.Raw.SendAsync(HttpMethod.Patch, path + "?fieldManager=mk-drill&force=true",
            Encoding.UTF8.GetBytes(manifest), PatchMediaTypes.ApplyYaml, null, cancellationToken))
            .EnsureSuccess();
}
