using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Certificates;

/// <summary>Deletes certificate signing requests an hour after they were decided, and those that nobody decided or signed after a
/// day.</summary>
public sealed class CleanerController : KeyedController
{
    private static readonly TimeSpan Decided = TimeSpan.FromHours(1);
    private static readonly TimeSpan Pending = TimeSpan.FromHours(24);
    private readonly ILister<CertificateSigningRequest> _requests;

    public CleanerController(ControllerContext context)
        : base(context, "certificatesigningrequest-cleaner-controller", workers: 1)
    {
        var requests = Watch<CertificateSigningRequest>();
        _requests = requests.Lister;
        requests.AddHandler(r => Queue.Add(r.Key), (_, r) => Queue.Add(r.Key));
    }

    /// <summary>When the request can be deleted.</summary>
    public static DateTimeOffset? ExpiryOf(CertificateSigningRequest request)
    {
        var decision = request.Find(SigningRequestState.Denied) ?? request.Find(SigningRequestState.Failed)
            ?? (request.IsIssued ? request.Find(SigningRequestState.Approved) : null);
        if (decision is not null)
            return decision.LastUpdateTime?.Value.Plus(Decided);
        return (request.Find(SigningRequestState.Approved)?.LastUpdateTime ?? request.Metadata?.CreationTimestamp)?.Value.Plus(Pending);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_requests.Get(key) is not { IsBeingDeleted: false } request || ExpiryOf(request) is not { } expiry)
            return;
        if (expiry > Now)
        {
            EnqueueAt(key, expiry);
            return;
        }
        try
        {
            await Client.Resource<CertificateSigningRequest>().DeleteAsync(null, request.Name,
                new DeleteOptions { Preconditions = new Preconditions { Uid = request.Uid, ResourceVersion = request.ResourceVersion } },
                cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }
}
