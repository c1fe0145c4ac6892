using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Authentication;
using UserInfo = MiniKube.ControlPlane.ApiServer.Identity.UserInfo;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>Tells another component (a kubelet, a webhook) whom a token belongs to.</summary>
public sealed class TokenReviews : VirtualResource
{
    public override async ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken)
    {
        var review = obj.As<TokenReview>();
        if (string.IsNullOrEmpty(review.Spec?.Token))
            throw ApiErrors.BadRequest("token is required for TokenReview in authentication");
        var own = context.Services.GetRequiredService<AuthenticationOptions>().Audiences;
        var asked = review.Spec.Audiences is { Count: > 0 } given ? given : own;
        var result = await context.Services.GetRequiredService<ITokenAuthenticator>().AuthenticateTokenAsync(review.Spec.Token, asked,
            cancellationToken);
        return ApiObject.Of(review with
        {
            Status = result.User is { } user
                ? new TokenReviewStatus
                {
                    Authenticated = true,
                    User = Wire(user),
                    Audiences = result.Audiences.Count > 0 ? result.Audiences : null,
                }
                : new TokenReviewStatus
                {
                    Error = result.Error ?? "invalid bearer token",
                    User = new Machinery.Api.Types.Authentication.UserInfo(),
                },
        });
    }

    internal static Machinery.Api.Types.Authentication.UserInfo Wire(UserInfo user) => new()
    {
        Username = user.Name,
        Uid = user.Uid.Length == 0 ? null : user.Uid,
        Groups = user.Groups.Count == 0 ? null : user.Groups,
        Extra = user.Extra.Count == 0 ? null : user.Extra,
    };
}

/// <summary>Returns the identity of the caller: <c>kubectl auth whoami</c>.</summary>
public sealed class SelfSubjectReviews : VirtualResource
{
    public override ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken) =>
        ValueTask.FromResult(ApiObject.Of(obj.As<SelfSubjectReview>() with
        {
            Metadata = new ObjectMeta { CreationTimestamp = context.Time.GetUtcNow() },
            Status = new SelfSubjectReviewStatus { UserInfo = TokenReviews.Wire(context.User) },
        }));
}
