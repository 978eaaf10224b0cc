/** The Spring Boot starter. Its guide is {@code docs/guides/spring.md}. */
package io.apexkv.spring;
