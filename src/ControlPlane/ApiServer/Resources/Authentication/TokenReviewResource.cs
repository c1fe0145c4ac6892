using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Authentication;

namespace MiniKube.ControlPlane.ApiServer.Resources.Authentication;

public static class TokenReviewResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<TokenReview>(),
        Virtual = new ApiServer.Authentication.TokenReviews(),
    };
}
