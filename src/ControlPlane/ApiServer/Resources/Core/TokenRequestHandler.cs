using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>
/// The <c>serviceaccounts/token</c> subresource: issues a token for the account, bound to a pod, secret or node if requested.
/// </summary>
public sealed class TokenRequestHandler : ISubresourceHandler
{
    public void Prepare(RequestContext context, ApiObject body)
    {
        var asked = body.As<TokenRequest>();
        if (asked.Spec?.Audiences is not { Count: > 0 } && context.Services.GetService<TokenIssuer>() is { } issuer)
            body.Set(asked with { Spec = (asked.Spec ?? new TokenRequestSpec()) with { Audiences = issuer.DefaultAudiences } });
    }

    public async ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken)
    {
        var context = request.Context;
        var issuer = context.Services.GetService<TokenIssuer>()
            ?? throw ApiErrors.ServiceUnavailable("this server has no key to sign service account tokens with");
        var asked = request.Body!.As<TokenRequest>();
        var seconds = asked.Spec?.ExpirationSeconds ?? (long)TokenIssuer.DefaultLifetime.TotalSeconds;
        Validate(context, seconds);

        var account = await LoadAsync<ServiceAccount>(context, context.Namespace, context.Name, cancellationToken);
        if (asked.Uid.Length > 0 && asked.Uid != account.Uid)
            throw ApiErrors.Conflict(new GroupResource("authentication.k8s.io", "TokenRequest"), context.Name,
                $"the UID in the token request ({asked.Uid}) does not match the UID of the service account ({account.Uid})");
        var bind = asked.Spec?.BoundObjectRef is { } reference ? await BindAsync(context, reference, cancellationToken) : null;
        var audiences = asked.Spec?.Audiences is { Count: > 0 } given ? given : issuer.DefaultAudiences;
        // As in Kubernetes, the token that the controller manager writes into a Secret lasts as long as the Secret.
        // It never asks for other audiences, but a webhook can add them to its request.
        var isUnlimited = context.User.Name == "system:kube-controller-manager" && asked.Spec?.BoundObjectRef?.Kind == "Secret"
            && audiences.All(issuer.DefaultAudiences.Contains);
        var issued = issuer.Issue(context.Namespace, new BoundRef(account.Name, account.Uid), audiences, TimeSpan.FromSeconds(seconds),
            bind, isUnlimited);
        var granted = (long)issued.Lifetime.TotalSeconds;
        if (granted < seconds) context.AddWarning($"requested expiration of {seconds} seconds shortened to {granted} seconds");
        context.Audit?.Annotate("authentication.kubernetes.io/issued-credential-id", $"JTI={issued.Id}");
        return SubresourceResult.Created(ApiObject.Of(asked with
        {
            ApiVersion = "authentication.k8s.io/v1",
            Kind = "TokenRequest",
            Metadata = new ObjectMeta { Name = account.Name, Namespace = account.Namespace, CreationTimestamp = context.Time.GetUtcNow() },
            Spec = (asked.Spec ?? new TokenRequestSpec()) with { Audiences = audiences, ExpirationSeconds = granted },
            Status = new TokenRequestStatus { Token = issued.Token, ExpirationTimestamp = issued.Expires },
        }));
    }

    private static void Validate(RequestContext context, long seconds)
    {
        var path = FieldPath.Of("spec", "expirationSeconds");
        FieldError? error = seconds < TokenIssuer.MinLifetime.TotalSeconds
            ? FieldError.Invalid(path, seconds, "may not specify a duration less than 10 minutes")
            : seconds > 1L << 32 ? FieldError.Invalid(path, seconds, "may not specify a duration larger than 2^32 seconds")
            : null;
        if (error is not null) throw ApiErrors.Invalid(new GroupKind("authentication.k8s.io", "TokenRequest"), context.Name, [error]);
    }

    private static async ValueTask<Func<TokenClaims, TokenClaims>> BindAsync(RequestContext context, BoundObjectReference reference,
        CancellationToken cancellationToken)
    {
        var name = reference.Name ?? "";
        switch ((reference.ApiVersion, reference.Kind))
        {
            case ("v1", "Pod"):
                var pod = await LoadAsync<Pod>(context, context.Namespace, name, cancellationToken);
                if ((pod.Spec?.ServiceAccountName ?? "") != context.Name)
                    throw ApiErrors.BadRequest(
                        $"cannot bind token for serviceaccount \"{context.Name}\" to pod running with different serviceaccount name.");
                var node = await NodeOfAsync(context, pod, cancellationToken);
                return Checked(reference, pod, bound => claims => claims with { Pod = bound, Node = node });
            case ("v1", "Secret"):
                return Checked(reference, await LoadAsync<Secret>(context, context.Namespace, name, cancellationToken),
                    bound => claims => claims with { Secret = bound });
            case ("v1", "Node"):
                return Checked(reference, await LoadAsync<Node>(context, "", name, cancellationToken),
                    bound => claims => claims with { Node = bound });
            default:
                throw ApiErrors.BadRequest($"cannot bind token to object of type {reference.ApiVersion}, Kind={reference.Kind}");
        }
    }

    private static Func<TokenClaims, TokenClaims> Checked(BoundObjectReference reference, IKubeObject found,
        Func<BoundRef, Func<TokenClaims, TokenClaims>> fill)
    {
        if (!string.IsNullOrEmpty(reference.Uid) && reference.Uid != found.Uid)
        {
            throw ApiErrors.Conflict(
                BuiltInResources.Of(found.GetType()).GroupResource,
                found.Name,
                $"the UID in the bound object reference ({reference.Uid}) does not match the UID in record. The object might have been deleted and then recreated");
        }

        return fill(new BoundRef(found.Name, found.Uid));
    }

    private static async ValueTask<BoundRef?> NodeOfAsync(RequestContext context, Pod pod, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(pod.Spec?.NodeName)) return null;
        var node = await context.Objects.FindAsync(context.Objects.Resource("", "nodes"), "", pod.Spec.NodeName, cancellationToken);
        return new BoundRef(pod.Spec.NodeName, node?.As<Node>().Uid ?? "");
    }

    private static async ValueTask<T> LoadAsync<T>(RequestContext context, string ns, string name, CancellationToken cancellationToken)
        where T : class
    {
        var type = BuiltInResources.Of<T>();
        var found = await context.Objects.GetFreshAsync(context.Objects.Resource(type.Group, type.Plural), ns, name, cancellationToken);
        return found?.As<T>() ?? throw ApiErrors.NotFound(type.GroupResource, name);
    }
}
