using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Admission.Certificates;

/// <summary>Permissions for signers. They are granted for one signer (<c>example.com/name</c>) or all signers of a domain
/// (<c>example.com/*</c>).</summary>
internal static class SignerPermission
{
    public const string Group = "certificates.k8s.io";
    public const string Requests = "certificatesigningrequests";

    /// <exception cref="StatusException">403.</exception>
    public static async ValueTask DemandAsync(IAuthorizer authorizer, AdmissionAttributes a, string verb,
        CancellationToken cancellationToken)
    {
        string signer = a.OldObject!.As<CertificateSigningRequest>().Spec?.SignerName ?? "";
        if (!await IsGrantedAsync(authorizer, a, verb, signer, cancellationToken))
            throw a.Forbidden($"user not permitted to {verb} requests with signerName \"{signer}\"");
    }

    public static async ValueTask<bool> IsGrantedAsync(IAuthorizer authorizer, AdmissionAttributes a, string verb, string signer,
        CancellationToken cancellationToken)
    {
        return await MayAsync(signer) || await MayAsync(signer.Split('/')[0] + "/*");

        async ValueTask<bool> MayAsync(string name)
        {
            var question = new AuthorizationAttributes
            {
                User = a.User,
                Verb = verb,
                IsResourceRequest = true,
                Group = Group,
                Version = "*",
                Resource = "signers",
                Name = name,
            };
            return (await authorizer.AuthorizeAsync(question, cancellationToken)).IsAllowed;
        }
    }
}
