namespace MiniKube.Benchmarks.Waits;

/// <summary>A day with the cluster of <c>mk up</c>, whose nodes run real containers.</summary>
internal static class ClusterWaits
{
    private const string Patience = "--timeout 20m";
    private const string Rollout = $"mk rollout status deployment/shop {Patience}";

    public static async Task RunAsync(Terminal terminal, int nodes)
    {
        terminal.Write("settings.yaml", Manifests.Settings(applications: 10 * nodes));
        terminal.Write("deployment.yaml", Manifests.Deployment(replicas: 3 * nodes));
        terminal.Write("job.yaml", Manifests.Job(pods: nodes));
        try
        {
            await terminal.TimeAsync("the first `mk up`", $"mk up --nodes {nodes} {Patience}");
            await terminal.TimeAsync("`mk apply`", "mk apply -f settings.yaml");
            await terminal.TimeAsync("a new Deployment", $"mk apply -f deployment.yaml; {Rollout}");
            await terminal.TimeAsync("a rolling update", $"mk set env deployment/shop VERSION=2; {Rollout}");
            await terminal.TimeAsync("a Job", $"mk apply -f job.yaml; mk wait --for=condition=complete job/report {Patience}");
            await terminal.TimeAsync("`mk get pods`", "mk get pods --all-namespaces");
            await terminal.TimeAsync("`mk status`", "mk status");
            await terminal.TimeAsync("`mk trace`", "mk trace deployment/shop");

            var saved = await terminal.TimeAsync("a backup", "mk store backups create");
            var backup = saved.Split(' ')[^1].Trim();
            await terminal.TimeAsync("a restore", $"mk stop store-1 store-2 store-3; mk store snapshot restore {backup}; mk up {Patience}");

            await terminal.TimeAsync("`mk down`", "mk down");
            await terminal.TimeAsync("`mk up` again", $"mk up {Patience}");
        }
        finally
        {
            await terminal.WipeAsync();
        }
    }
}
