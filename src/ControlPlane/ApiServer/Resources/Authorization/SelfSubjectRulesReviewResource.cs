using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Authorization;

namespace MiniKube.ControlPlane.ApiServer.Resources.Authorization;

public static class SelfSubjectRulesReviewResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<SelfSubjectRulesReview>(),
        Virtual = new ApiServer.Authorization.SelfSubjectRulesReviews(),
    };
}
