using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Certificates;

/// <summary>Issues the certificates of approved requests for the signers of Kubernetes. The authority's files are read for each
/// certificate, so that they can be replaced.</summary>
public sealed class SigningController : KeyedController
{
    private readonly ControllerContext _context;
    private readonly SigningOptions _options;
    private readonly IReadOnlyDictionary<string, (string Certificate, string Key)> _authorities;
    private readonly ILister<CertificateSigningRequest> _requests;

    private SigningController(ControllerContext context, SigningOptions options)
        : base(context, "certificatesigningrequest-signing-controller", workers: 1)
    {
        (_context, _options, _authorities) = (context, options, options.Authorities);
        var requests = Watch<CertificateSigningRequest>();
        _requests = requests.Lister;
        requests.AddHandler(r => Queue.Add(r.Key), (_, r) => Queue.Add(r.Key));
    }

    /// <summary>Returns null if no signer has an authority.</summary>
    public static SigningController? Create(ControllerContext context, SigningOptions options) =>
        options.Authorities.Count == 0 ? null : new SigningController(context, options);

    /// <summary>Requests are queued per user, so that one node cannot block certificate renewal for other nodes.</summary>
    protected override string NamespaceOf(string key) => _requests.Get(key)?.Spec?.Username ?? "";

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_requests.Get(key) is not { IsApproved: true, HasFailed: false, IsIssued: false, Spec: { } spec } request
            || !_authorities.TryGetValue(spec.SignerName, out var files))
            return;
        CertificateSigningRequestStatus status = request.Status!;
        try
        {
            using var authority = CertificateAuthority.Load(files.Certificate, files.Key, _context.Time);
            status = status with { Certificate = CertificateIssue.Sign(spec, authority, _options.Duration, Now) };
        }
        catch (FormatException e)
        {
            status = status with { Conditions = [.. status.Conditions ?? [], Failure(e.Message)] };
        }
        try
        {
            await Client.Resource<CertificateSigningRequest>().UpdateStatusAsync(request with { Status = status }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Deleted meanwhile.
        }
    }

    private CertificateSigningRequestCondition Failure(string message) => new()
    {
        Type = SigningRequestState.Failed,
        Status = "True",
        Reason = "SignerValidationFailure",
        Message = message,
        LastUpdateTime = new Time(Now),
    };
}
