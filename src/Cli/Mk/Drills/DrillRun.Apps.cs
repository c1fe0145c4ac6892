using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Drills;

// The applications that drills deploy, in addition to that of the load.
public sealed partial class DrillRun
{
    /// <summary>Creates or changes the Deployment, and does not wait for its pods.</summary>
    public Task ApplyAsync(App app) => DoAsync($"\"{app.Name}\" is applied", () => _workload.ApplyAsync(app, cancellationToken));

    /// <summary>Creates a Service for the pods of an application, and returns its URL.</summary>
    public Task<Uri> ExposeAsync(App app) =>
        ReadAsync<Uri>($"\"{app.Name}\" has a Service", async () => await _workload.ExposeAsync(app, cancellationToken));

    /// <summary>Deploys an application with a Service, waits until that responds, and returns its URL.</summary>
    public async Task<Uri> ServeAsync(App app)
    {
        await ApplyAsync(app);
        var url = await ExposeAsync(app);
        await UntilAsync($"\"{app.Name}\" is available", IsRolledOut(app));
        await SeenAsync($"\"{app.Name}\" is deployed, and responds", Responds(url));
        return url;
    }

    /// <summary>Deletes the Deployment and the Service, and waits until the pods are gone.</summary>
    public async Task DeleteAsync(App app)
    {
        await DoAsync($"\"{app.Name}\" is deleted", () => _workload.DeleteAppsAsync(app.Selector, cancellationToken));
        await UntilAsync($"the pods of \"{app.Name}\" are gone", async () => (await PodsAsync(app)).Count == 0);
    }

    public Task<IReadOnlyList<Pod>> PodsAsync(App app) => ReadAsync<IReadOnlyList<Pod>>($"the pods of \"{app.Name}\" are listed",
        async () => (await client.Resource<Pod>().ListAsync(DrillWorkload.Namespace, new ListOptions { LabelSelector = app.Selector },
            cancellationToken)).Items);

    /// <summary>A new Deployment becomes available. This needs the store, an API server, the controller manager, the scheduler and a
    /// kubelet.</summary>
    public Func<Task<bool>> Deploys(string name)
    {
        var (app, isApplied) = (new App(name), false);
        return async () =>
        {
            if (!isApplied) await _workload.ApplyAsync(app, cancellationToken);
            isApplied = true;
            return await IsRolledOut(app)();
        };
    }

    /// <summary>All pods of a Deployment are of its newest version and available.</summary>
    public Func<Task<bool>> IsRolledOut(App app) => async () => (await _workload.RolloutAsync(app, cancellationToken)).IsDone;

    /// <summary>A request to a Service is answered, with this text if one is given.</summary>
    public Func<Task<bool>> Responds(Uri url, string text = "") => async () =>
        (await GetAsync(url))?.Contains(text, StringComparison.Ordinal) == true;

    /// <summary>The response of a Service; null if there is none.</summary>
    public Task<string?> GetAsync(Uri url) => DrillWorkload.GetAsync(url, cancellationToken);
}
