using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.Addons.Storage;

/// <summary>Creates the StorageClass <c>local-path</c>, which manifests for k3s name, when a claim waits for it. A class that existed from
/// the start would keep users from installing k3s's own provisioner, because the provisioner of a class cannot be changed.</summary>
internal sealed class LocalPathClass
{
    public const string Name = "local-path";

    /// <summary>Tools that apply many objects at once may create the user's own class just after the claims.</summary>
    internal static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    private readonly string _provisioner;
    private readonly KubeClient _client;
    private readonly ILogger _log;
    private readonly WorkQueue<string> _queue;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<StorageClass> _classes;

    public LocalPathClass(string provisioner, KubeClient client, SharedInformer<PersistentVolumeClaim> claims,
        ILister<StorageClass> classes, TimeProvider time, ILogger log)
    {
        _provisioner = provisioner;
        _client = client;
        _log = log;
        _queue = new WorkQueue<string>(time);
        _claims = claims.Lister;
        _classes = classes;
        claims.AddHandler(claim =>
        {
            if (Waits(claim)) _queue.AddAfter(claim.Key, Delay);
        });
    }

    public Task RunAsync(CancellationToken cancellationToken) => ReconcileLoop.RunAsync(_queue, 1, CreateAsync, _log, cancellationToken);

    private static bool Waits(PersistentVolumeClaim claim) =>
        claim is { StorageClass: Name, IsBeingDeleted: false } && string.IsNullOrEmpty(claim.Spec?.VolumeName);

    private async Task CreateAsync(string key, CancellationToken cancellationToken)
    {
        if (_claims.Get(key) is not { } claim || !Waits(claim) || _classes.Get(Name) is not null) return;

        var storageClass = new StorageClass
        {
            Metadata = new ObjectMeta { Name = Name },
            Provisioner = _provisioner,
            VolumeBindingMode = "WaitForFirstConsumer",
            ReclaimPolicy = "Delete",
            AllowVolumeExpansion = true,
        };
        try
        {
            await _client.Resource<StorageClass>().CreateAsync(storageClass, cancellationToken);
        }
        catch (StatusException e) when (e.Code == 409)
        {
            // The user, or the provisioner of another node, was faster.
        }
    }
}
