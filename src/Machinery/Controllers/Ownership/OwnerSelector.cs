using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Machinery.Controllers.Ownership;

public static class OwnerSelector
{
    /// <summary>Checks that the owner's selector matches a new object. Otherwise the controller would release and replace it in an endless
    /// loop. API validation cannot prevent that, because controllers add labels to those of the template.</summary>
    /// <exception cref="StatusException">The selector does not match.</exception>
    public static void RequireMatch(LabelSelector? selector, IKubeObject o)
    {
        if (!Selector.From(selector).Matches(o.Labels))
            throw ApiErrors.BadRequest("`selector` does not match the labels that the controller sets");
    }
}
