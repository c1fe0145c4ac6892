using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>A strategy that works on the typed record. Members that the record does not know are kept.</summary>
public abstract class TypedStrategy<T> : ResourceStrategy
    where T : class, IKubeObject
{
    protected static FieldPath Spec { get; } = FieldPath.Of("spec");

    public sealed override void PrepareForCreate(RequestContext c, ApiObject obj) => obj.Set(PrepareForCreate(c, obj.As<T>()));

    public sealed override IEnumerable<FieldError> Validate(RequestContext c, ApiObject obj)
    {
        var errors = new FieldErrors(c);
        Validate(c, obj.As<T>(), errors);
        return errors;
    }

    public sealed override IEnumerable<FieldError> ValidateUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors(c);
        ValidateUpdate(c, obj.As<T>(), old.As<T>(), errors);
        return errors;
    }

    /// <summary>The object with what follows from the rest of it; the same reference if nothing is missing.</summary>
    protected virtual T PrepareForCreate(RequestContext c, T obj) => obj;

    /// <summary>Rules for new objects, and for changed ones unless the update rules say otherwise.</summary>
    protected virtual void Validate(RequestContext c, T obj, FieldErrors errors)
    {
    }

    protected virtual void ValidateUpdate(RequestContext c, T obj, T old, FieldErrors errors) => Validate(c, obj, errors);
}

/// <summary>A typed strategy with defaults that depend on other fields.</summary>
public abstract class DefaultingStrategy<T> : TypedStrategy<T>
    where T : class, IKubeObject
{
    public sealed override void Default(ApiObject obj) => obj.Set(Default(obj.As<T>()));

    /// <summary>The object with its defaults; the same reference if it lacks none.</summary>
    protected abstract T Default(T obj);
}
