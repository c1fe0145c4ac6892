using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Machinery.Controllers.Ownership;

public static class OwnerSelector
{
    /// <summary>Call before creating an object. If its owner's selector did not match it, it would be released and created again without
    /// end. Validation cannot prevent that, because controllers add labels to those of the template.</summary>
    /// <exception cref="StatusException">The selector does not match.</exception>
    public static void RequireMatch(LabelSelector? selector, IKubeObject o)
    {
        if (!Selector.From(selector).Matches(o.Labels))
            throw ApiErrors.BadRequest("`selector` does not match the labels that the controller sets");
    }
}
