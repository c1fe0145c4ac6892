using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Authorization;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>Whether a user may do something, asked by components on behalf of others.</summary>
public sealed class SubjectAccessReviews : VirtualResource
{
    public override async ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken)
    {
        var review = obj.As<SubjectAccessReview>();
        AccessReviews.Validate(review.Metadata, review.Spec?.ResourceAttributes, review.Spec?.NonResourceAttributes, review.Spec ?? new());
        var question = AccessReviews.Question(AccessReviews.Subject(review.Spec), review.Spec?.ResourceAttributes,
            review.Spec?.NonResourceAttributes);
        var decision = await context.Services.GetRequiredService<IAuthorizer>().AuthorizeAsync(question, cancellationToken);
        return ApiObject.Of(review with { Status = AccessReviews.Answer(decision) });
    }
}

/// <summary>The same within one namespace, for components that may ask only there.</summary>
public sealed class LocalSubjectAccessReviews : VirtualResource
{
    public override async ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken)
    {
        var review = obj.As<LocalSubjectAccessReview>();
        AccessReviews.Validate(review.Metadata, review.Spec?.ResourceAttributes, review.Spec?.NonResourceAttributes, review.Spec ?? new(),
            context.Namespace);
        var question = AccessReviews.Question(AccessReviews.Subject(review.Spec),
            review.Spec?.ResourceAttributes, review.Spec?.NonResourceAttributes);
        var decision = await context.Services.GetRequiredService<IAuthorizer>().AuthorizeAsync(question, cancellationToken);
        return ApiObject.Of(review with { Status = AccessReviews.Answer(decision) });
    }
}

/// <summary>Whether the caller may do something: <c>kubectl auth can-i</c>.</summary>
public sealed class SelfSubjectAccessReviews : VirtualResource
{
    public override async ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken)
    {
        var review = obj.As<SelfSubjectAccessReview>();
        AccessReviews.Validate(review.Metadata, review.Spec?.ResourceAttributes, review.Spec?.NonResourceAttributes);
        var question = AccessReviews.Question(context.User, review.Spec?.ResourceAttributes,
            review.Spec?.NonResourceAttributes);
        var decision = await context.Services.GetRequiredService<IAuthorizer>().AuthorizeAsync(question, cancellationToken);
        return ApiObject.Of(review with { Status = AccessReviews.Answer(decision) });
    }
}

/// <summary>What the caller may do in a namespace: <c>kubectl auth can-i --list</c>.</summary>
public sealed class SelfSubjectRulesReviews : VirtualResource
{
    public override async ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken)
    {
        var review = obj.As<SelfSubjectRulesReview>();
        if (string.IsNullOrEmpty(review.Spec?.Namespace)) throw ApiErrors.BadRequest("no namespace on request");
        var rules = await context.Services.GetRequiredService<Rbac.RbacAuthorizer>().RulesForAsync(context.User, review.Spec.Namespace,
            cancellationToken);
        var isIncomplete = context.Services.GetService<IAuthorizer>()?.IsExternal == true;
        return ApiObject.Of(review with
        {
            Status = new SubjectRulesReviewStatus
            {
                ResourceRules = [.. rules.Where(r => r.Resources is { Count: > 0 }).Select(r => new ResourceRule
                {
                    Verbs = r.Verbs, ApiGroups = r.ApiGroups, Resources = r.Resources, ResourceNames = r.ResourceNames,
                })],
                NonResourceRules = [.. rules.Where(r => r.NonResourceURLs is { Count: > 0 }).Select(
                    r => new NonResourceRule { Verbs = r.Verbs, NonResourceURLs = r.NonResourceURLs })],
                Incomplete = isIncomplete,
                EvaluationError = isIncomplete ? "webhook authorizer does not support user rule resolution" : null,
            },
        });
    }
}
