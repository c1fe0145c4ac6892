using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>Creates filters from query parameters, with Kubernetes' error messages.</summary>
public static class Selection
{
    /// <exception cref="StatusException">400: a selector is invalid, or the kind does not support a field.</exception>
    public static ObjectFilter Filter(ApiRequest request, ListQuery query, bool skipsConversion = false)
    {
        try
        {
            var fields = FieldSelector.Parse(query.FieldSelector);
            if (request.Context.Name.Length > 0)
                fields = fields.And("metadata.name", request.Context.Name);
            return new ObjectFilter(request.Resource, request.Context.Namespace, Selector.Parse(query.LabelSelector), fields,
                isWatch: request.Context.Verb == "watch", skipsConversion);
        }
        catch (FormatException e)
        {
            throw ApiErrors.BadRequest(e.Message, e);
        }
    }

    /// <summary>Checks the combination of resourceVersion, resourceVersionMatch, continue, watch and sendInitialEvents.</summary>
    /// <exception cref="StatusException">422 in the words of ListOptions.</exception>
    public static void Check(ListQuery query)
    {
        var errors = new List<FieldError>();
        var match = FieldPath.Of("resourceVersionMatch");
        bool matches = query.ResourceVersionMatch.Length > 0;
        if (query.Watch)
            CheckWatch(query, matches, match, errors);
        else
            CheckList(query, matches, match, errors);
        if (errors.Count > 0)
            throw ApiErrors.Invalid(new GroupKind("meta.k8s.io", "ListOptions"), "", errors);
    }

    private static void CheckWatch(ListQuery query, bool matches, FieldPath match, List<FieldError> errors)
    {
        if (matches && query.Continue.Length > 0)
            errors.Add(FieldError.Forbidden(match, "resourceVersionMatch is forbidden when continue is provided"));
        if (query.SendInitialEvents is null)
        {
            if (matches)
                errors.Add(FieldError.Forbidden(match, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided"));
            return;
        }
        if (!matches)
            errors.Add(FieldError.Forbidden(match, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"));
        else if (query.ResourceVersionMatch != "NotOlderThan")
            errors.Add(FieldError.NotSupported(match, query.ResourceVersionMatch, ["NotOlderThan"]));
    }

    private static void CheckList(ListQuery query, bool matches, FieldPath match, List<FieldError> errors)
    {
        if (query.SendInitialEvents is not null)
            errors.Add(FieldError.Forbidden(FieldPath.Of("sendInitialEvents"), "sendInitialEvents is forbidden for list"));
        if (!matches)
            return;
        if (query.ResourceVersion.Length == 0)
            errors.Add(FieldError.Forbidden(match, "resourceVersionMatch is forbidden unless resourceVersion is provided"));
        if (query.Continue.Length > 0)
            errors.Add(FieldError.Forbidden(match, "resourceVersionMatch is forbidden when continue is provided"));
        if (query.ResourceVersionMatch is not ("Exact" or "NotOlderThan"))
            errors.Add(FieldError.NotSupported(match, query.ResourceVersionMatch, ["Exact", "NotOlderThan", ""]));
        if (query is { ResourceVersionMatch: "Exact", ResourceVersion: "0" })
            errors.Add(FieldError.Forbidden(match, "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\""));
    }
}
