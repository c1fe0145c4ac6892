using System.Net;
using System.Security.Cryptography;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Databases;

/// <summary>Gives each Database a Secret with a password, an entry in the directory, and a pod. It works as long as nothing goes wrong,
/// but each of its three virtual methods has a bug. <see cref="FixedDatabaseOperator"/> explains them.</summary>
public class DatabaseOperator
{
    protected const string Namespace = "default";
    protected const string DirectoryName = "databases";

    private readonly Informer<Database> _databases;
    private readonly Informer<V1Pod> _pods;

    public DatabaseOperator(string? kubeconfig)
    {
        Client = new Kubernetes(kubeconfig is null
            ? KubernetesClientConfiguration.BuildDefaultConfig()
            : KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
        _databases = new(Client, "example.com", "databases", Namespace);
        _pods = new(Client, "", "pods", Namespace);
    }

    protected IKubernetes Client { get; }

    protected PendingWork Queue { get; } = new();

    /// <summary>Runs until it is cancelled or fails.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var client = Client;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] parts = [_databases.RunAsync(OnDatabase, stop.Token), _pods.RunAsync(OnPod, stop.Token), WorkAsync(stop.Token)];
        await Task.WhenAny(parts);
        await stop.CancelAsync();
        await Task.WhenAll(parts);
    }

    /// <summary>Runs once, when the caches are filled. Every Database that exists is in the queue by then.</summary>
    protected virtual Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Sets up a new Database. It is new if it has no Secret yet.</summary>
    protected virtual async Task SetUpAsync(Database database, CancellationToken cancellationToken)
    {
        if (await HasSecretAsync(database, cancellationToken)) return;
        await CreateSecretAsync(database, cancellationToken);
        await SetEntryAsync(database.Name(), $"secret/{database.Name()}", cancellationToken);
    }

    /// <summary>The pod of a Database, or null if it has none.</summary>
    protected virtual Task<V1Pod?> FindPodAsync(Database database, CancellationToken cancellationToken) =>
        Task.FromResult(PodOf(database, _pods.Items));

    protected static V1Pod? PodOf(Database database, IEnumerable<V1Pod> pods) =>
        pods.FirstOrDefault(pod => pod.GetController()?.Uid == database.Uid() && pod.DeletionTimestamp() is null);

    protected async Task<bool> HasSecretAsync(Database database, CancellationToken cancellationToken)
    {
        try
        {
            await Client.CoreV1.ReadNamespacedSecretAsync(database.Name(), Namespace, cancellationToken: cancellationToken);
            return true;
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    protected Task CreateSecretAsync(Database database, CancellationToken cancellationToken)
    {
        var secret = new V1Secret
        {
            Metadata = new() { Name = database.Name(), OwnerReferences = [Owner(database)] },
            StringData = new Dictionary<string, string> { ["password"] = RandomNumberGenerator.GetHexString(24) },
        };
        return Client.CoreV1.CreateNamespacedSecretAsync(secret, Namespace, cancellationToken: cancellationToken);
    }

    /// <param name="value">Null removes the entry.</param>
    protected Task SetEntryAsync(string name, string? value, CancellationToken cancellationToken)
    {
        var patch = new V1Patch(new { data = new Dictionary<string, string?> { [name] = value } }, V1Patch.PatchType.MergePatch);
        return Client.CoreV1.PatchNamespacedConfigMapAsync(patch, DirectoryName, Namespace, cancellationToken: cancellationToken);
    }

    /// <summary>Changes of the status alone are ignored.</summary>
    private void OnDatabase(Database? old, Database? now)
    {
        if (old?.Uid() != now?.Uid() || old?.Generation() != now?.Generation()) Queue.Add((now ?? old)!.Name());
    }

    private void OnPod(V1Pod? old, V1Pod? now)
    {
        if ((now ?? old)?.GetController() is { Kind: "Database" } owner) Queue.Add(owner.Name);
    }

    private async Task WorkAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_databases.Synced, _pods.Synced).WaitAsync(cancellationToken);
        await StartAsync(cancellationToken);
        await Queue.RunAsync(ReconcileAsync, cancellationToken);
    }

    private async Task ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        if (_databases.Find(name) is not { } database)
        {
            // The garbage collector deletes the Secret and the pod, because the Database owns them.
            await SetEntryAsync(name, null, cancellationToken);
            return;
        }

        await SetUpAsync(database, cancellationToken);
        await RunPodAsync(database, cancellationToken);
        if (database.Status == database.Spec) return;
        await Client.CustomObjects.ReplaceNamespacedCustomObjectStatusAsync(database with { Status = database.Spec },
            "example.com", "v1", Namespace, "databases", name, cancellationToken: cancellationToken);
    }

    private async Task RunPodAsync(Database database, CancellationToken cancellationToken)
    {
        var server = new V1Container { Name = "server", Image = $"postgres:{database.Spec.Version}" };
        if (await FindPodAsync(database, cancellationToken) is not { } pod)
        {
            var metadata = new V1ObjectMeta { GenerateName = $"{database.Name()}-", OwnerReferences = [Owner(database)] };
            await Client.CoreV1.CreateNamespacedPodAsync(new() { Metadata = metadata, Spec = new() { Containers = [server] } }, Namespace,
                cancellationToken: cancellationToken);
        }
        else if (pod.Spec.Containers[0].Image != server.Image && await IsCurrentAsync(database, cancellationToken))
        {
            var patch = new V1Patch(new V1Pod { Spec = new() { Containers = [server] } }, V1Patch.PatchType.StrategicMergePatch);
            await Client.CoreV1.PatchNamespacedPodAsync(patch, pod.Name(), Namespace, cancellationToken: cancellationToken);
        }
    }

    /// <summary>After a restart, the cache can be older than what the operator has done, and must not cause a downgrade.</summary>
    private async Task<bool> IsCurrentAsync(Database database, CancellationToken cancellationToken)
    {
        var live = await Client.CustomObjects.GetNamespacedCustomObjectAsync<Database>("example.com", "v1", Namespace, "databases",
            database.Name(), cancellationToken);
        return live.Spec == database.Spec;
    }

    private static V1OwnerReference Owner(Database database) =>
        new() { ApiVersion = "example.com/v1", Kind = "Database", Name = database.Name(), Uid = database.Uid(), Controller = true };
}
