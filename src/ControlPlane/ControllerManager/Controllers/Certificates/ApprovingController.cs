using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Authorization;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Certificates;

/// <summary>Approves the client certificates of kubelets: the renewal of a node's own certificate, and the first one of a node that joins.
/// Everything else waits for an administrator. The addresses in serving certificates cannot be verified here: what a node reports as its
/// address may be that of the API server.</summary>
public sealed class ApprovingController : KeyedController
{
    private static readonly TimeSpan ShortestRetry = TimeSpan.FromSeconds(1);
    private readonly ILister<CertificateSigningRequest> _requests;

    public ApprovingController(ControllerContext context)
        : base(context, "certificatesigningrequest-approving-controller", workers: 1)
    {
        var requests = Watch<CertificateSigningRequest>();
        _requests = requests.Lister;
        requests.AddHandler(r => Queue.Add(r.Key));
    }

    /// <summary>The subresource whose permission <c>create</c> approves the request, or null if it is not approved automatically.</summary>
    /// <param name="nodeExists">A first certificate is only for a new node, so that nobody can take over the identity of another.</param>
    public static async Task<string?> PermissionForAsync(CertificateSigningRequestSpec spec, Func<string, Task<bool>> nodeExists)
    {
        if (spec.SignerName != CertificateSigners.KubeletClient)
            return null;
        SigningRequest request;
        try
        {
            request = SigningRequest.Parse(spec.Request);
        }
        catch (FormatException)
        {
            return null;
        }
        if (CertificateSigners.Refuse(spec.SignerName, request, spec.Usages ?? []) is not null)
            return null;
        if (request.CommonName == spec.Username)
            return "selfnodeclient";
        return await nodeExists(request.CommonName[CertificateSigners.NodeUserPrefix.Length..]) ? null : "nodeclient";
    }

    /// <summary>Requests are queued per user, so that one node cannot block certificate renewal for other nodes.</summary>
    protected override string NamespaceOf(string key) => _requests.Get(key)?.Spec?.Username ?? "";

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_requests.Get(key) is not { IsApproved: false, IsDenied: false, IsIssued: false, Spec: { } spec } request
            || await PermissionForAsync(spec, name => NodeExistsAsync(name, cancellationToken)) is not { } permission)
            return;
        if (!await IsAllowedAsync(spec, permission, cancellationToken))
        {
            // The API server may not have seen a new role binding yet. Waiting for the age of the request doubles each delay.
            var age = Now - request.Metadata?.CreationTimestamp?.Value;
            Queue.AddAfter(key, age > ShortestRetry ? age.Value : ShortestRetry);
            return;
        }
        var approved = new CertificateSigningRequestCondition
        {
            Type = SigningRequestState.Approved,
            Status = "True",
            Reason = "AutoApproved",
            Message = $"Auto approving {(permission == "nodeclient" ? "" : "self ")}kubelet client certificate after SubjectAccessReview.",
        };
        CertificateSigningRequestStatus status = request.Status ?? new CertificateSigningRequestStatus();
        request = request with { Status = status with { Conditions = [.. status.Conditions ?? [], approved] } };
        try
        {
            await Client.Resource<CertificateSigningRequest>().UpdateSubresourceAsync(request, "approval", cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Deleted meanwhile.
        }
    }

    /// <summary>Asks the API server, because a cache may not show that the node has just joined or was just deleted.</summary>
    private async Task<bool> NodeExistsAsync(string name, CancellationToken cancellationToken) =>
        NameRules.Dns1123Subdomain(name) is null && await Client.Resource<Node>().FindAsync(null, name, cancellationToken) is not null;

    private async Task<bool> IsAllowedAsync(CertificateSigningRequestSpec spec, string permission, CancellationToken cancellationToken)
    {
        var review = await Client.Resource<SubjectAccessReview>().CreateAsync(
            new SubjectAccessReview
            {
                ApiVersion = "authorization.k8s.io/v1",
                Kind = "SubjectAccessReview",
                Spec = new SubjectAccessReviewSpec
                {
                    User = spec.Username,
                    Uid = spec.Uid,
                    Groups = spec.Groups,
                    Extra = spec.Extra,
                    ResourceAttributes = new ResourceAttributes
                    {
                        Group = "certificates.k8s.io",
                        Resource = "certificatesigningrequests",
                        Subresource = permission,
                        Verb = "create",
                    },
                },
            }, cancellationToken);
        return review.Status?.Allowed == true;
    }
}
